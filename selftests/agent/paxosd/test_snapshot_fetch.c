// SPDX-License-Identifier: GPL-2.0
/* Which copies of another member's snapshot get a name. The connection is a fake. */
#include "forget.h"
#include "peer/log_client.h"
#include "storage/snapshot/store.h"
#include "wal_fixture.h"

#define SLOT 9

static struct image offered;

typeof(connection_send) __wrap_connection_send;
enum end __wrap_connection_send(struct log_client *client, uint8_t type, uint32_t length)
{
	(void)client, (void)type, (void)length;
	return END_DONE;
}

typeof(connection_receive) __wrap_connection_receive;
enum end __wrap_connection_receive(struct log_client *client, struct frame *frame)
{
	uint8_t *payload = frame_payload(client->buffer);

	memcpy(payload + sizeof(struct frame_part), offered.bytes, offered.size);
	*frame = (struct frame){
		.type = FRAME_PART,
		.length = frame_put_part(payload, SLOT, 0, offered.size, offered.size),
		.payload = payload,
	};
	return END_DONE;
}

/* The other member's snapshot has only the store. */
static int setup_offer(void **state)
{
	const struct snapshot_about about = { .slot = SLOT };
	char name[SNAPSHOT_FILE_SIZE];
	struct snapshot_writer writer;
	struct fixture *fixture;

	if (setup(state))
		return -1;
	fixture = *state;
	begin(fixture);
	forget_agent();
	snapshots_init(&replica.snapshots);
	storage.state.directory = fixture->directory;
	assert_false(snapshot_create(&writer, fixture->directory, &about, "", 0) ||
		     snapshot_section_begin(&writer, "kv") || snapshot_bytes(&writer, "keys", 4) ||
		     snapshot_section_end(&writer) || snapshot_finish(&writer));
	free(offered.bytes);
	offered = take(fixture, snapshot_file_name(name, SLOT));
	drop(fixture, name);
	disk_reset(1);
	return 0;
}

/* Fetch it, and cut the power. */
static bool is_kept(void)
{
	static uint8_t buffer[FRAME_ROOM + FRAME_SIZE_MAX];
	char error[CLIENT_ERROR_SIZE];
	struct log_client client = { .buffer = buffer, .error = error };
	uint64_t slot;

	snapshot_fetch(&client, 1, &slot);
	disk_restart();
	assert_int_equal(slot == SLOT, !snapshot_absent(storage.state.directory, SLOT));
	return slot;
}

static void a_copy_that_lacks_its_end_gets_no_name(void **state)
{
	(void)state;
	offered.size--;
	assert_false(is_kept());
	offered.size++;
	assert_true(is_kept());
}

static void a_copy_must_have_every_subsystem_that_is_saved_here(void **state)
{
	struct names *saved = &replica.snapshots.saved;

	(void)state;
	*saved = (struct names){ 2, { "kv", "counted" } };
	assert_false(is_kept());
	saved->n--;
	assert_true(is_kept());
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup_offer, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_copy_that_lacks_its_end_gets_no_name),
		TEST(a_copy_must_have_every_subsystem_that_is_saved_here),
	};

	return cmocka_run_group_tests_name("snapshot_fetch", tests, NULL, NULL);
}
