// SPDX-License-Identifier: GPL-2.0
/*
 * Plays member 2 of group 1 with libsodium: sends member 1 an encrypted Path of every
 * length up to 1,232 bytes, and opens the answers. Fails if one of them does not open.
 *
 * usage: sealer OWN-ADDRESS ADDRESS KEY CLUSTER
 *        sealer OWN-ADDRESS ADDRESS
 *
 * KEY is in base64, and CLUSTER in hex. Without them, the cipher key is 00 01 ... 1f, and
 * the prefix and its subkey are the test vector of draft-irtf-cfrg-xchacha-03, 2.2.1.
 */

#include <arpa/inet.h>
#include <err.h>
#include <sys/socket.h>
#include "seal.h"

#define PORT	7400
#define LEAST	(sizeof(struct paxos_wire_header) + sizeof(struct paxos_wire_path))
#define MOST	(1232 - SEAL_SIZE)

static const char vector_prefix[] = "000000090000004a0000000031415927";
static const char vector_subkey[] =
	"82413b4227b27bfed30e42508a877d73a0f9e4d58a74a853c12ec41326d3ecdc";

static union {
	uint8_t bytes[PAXOS_DATAGRAM_MAX];
	struct {
		struct paxos_wire_header header;
		struct paxos_wire_path path;
	};
} datagram;

static void from_hex(uint8_t *bytes, size_t size, const char *hex)
{
	size_t length;

	if (sodium_hex2bin(bytes, size, hex, strlen(hex), NULL, &length, NULL) || length != size)
		errx(64, "'%s' is not %zu bytes in hex", hex, size);
}

static void make_path(size_t len)
{
	memset(datagram.bytes, 0, len);
	datagram.header = (struct paxos_wire_header){
		.version = 2 | PAXOS_WIRE_SEALED,
		.type = PAXOS_PATH,
		.from = 2,
		.to = 1,
		.group = cpu_to_le32(1),
		.epoch = cpu_to_le32(1),
	};
	randombytes_buf(&datagram.header.tag, sizeof(datagram.header.tag));
	datagram.path.nonce = cpu_to_le64(len);
	datagram.path.size = cpu_to_le64(len);
	datagram.path.version = cpu_to_le64(2);
}

/* The subkey is not computed here, so the kernel has to arrive at the published one. */
static void seal_with_vector(size_t len)
{
	uint8_t subkey[32], nonce[12] = { 0 }, *text = datagram.bytes + SEAL_CLEAR;

	from_hex(subkey, sizeof(subkey), vector_subkey);
	from_hex(seal_prefix(datagram.bytes, len), 16, vector_prefix);
	memcpy(nonce + 4, datagram.bytes, 8);
	crypto_aead_chacha20poly1305_ietf_encrypt(text, NULL, text, len - SEAL_CLEAR,
						  datagram.bytes, SEAL_CLEAR, NULL, nonce, subkey);
}

/* The kernel also sends messages of its own. */
static void await_reply(int fd, const uint8_t *key, size_t asked)
{
	ssize_t len;

	do {
		len = recv(fd, datagram.bytes, sizeof(datagram.bytes), 0);
		if (len < 0)
			err(1, "no answer to %zu bytes", asked);
		if ((size_t)len < sizeof(datagram.header) + SEAL_SIZE ||
		    !(datagram.header.version & PAXOS_WIRE_SEALED) ||
		    !unseal(key, datagram.bytes, len - SEAL_SIZE))
			errx(1, "a datagram of %zd bytes does not open", len);
	} while (datagram.header.type != PAXOS_PATH_REPLY);
	if (le64_to_cpu(datagram.path.nonce) != asked)
		errx(1, "the answer to %zu bytes is for another Path", asked);
}

static int connected(const char *own, const char *other)
{
	struct sockaddr_in from = { .sin_family = AF_INET, .sin_port = htons(PORT) }, to = from;
	const int fd = socket(AF_INET, SOCK_DGRAM, 0);

	if (inet_pton(AF_INET, own, &from.sin_addr) != 1 ||
	    inet_pton(AF_INET, other, &to.sin_addr) != 1)
		errx(64, "give two IPv4 addresses");
	if (fd < 0 || bind(fd, (void *)&from, sizeof(from)) || connect(fd, (void *)&to, sizeof(to)))
		err(1, "from %s to %s", own, other);
	return fd;
}

int main(int argc, char **argv)
{
	uint8_t key[DERIVED_KEY_SIZE], secret[PAXOS_KEY_SIZE], cluster[PAXOS_CLUSTER_SIZE];
	uint8_t prefix[16] = { 0 };
	size_t len;
	int fd;

	if ((argc != 3 && argc != 5) || sodium_init() < 0)
		errx(64, "usage: sealer OWN-ADDRESS ADDRESS [KEY CLUSTER]");
	for (len = 0; len < sizeof(key); len++)
		key[len] = len;
	if (argc == 5) {
		if (sodium_base642bin(secret, sizeof(secret), argv[3], strlen(argv[3]), NULL, NULL,
				      NULL, sodium_base64_VARIANT_ORIGINAL))
			errx(64, "the key is not in base64");
		from_hex(cluster, sizeof(cluster), argv[4]);
		derive_key(key, secret, cluster, DERIVE_DATAGRAMS);
	}
	fd = connected(argv[1], argv[2]);
	for (len = LEAST; len <= MOST; len++) {
		make_path(len);
		/* Most find their subkey in the kernel's cache. The first prefix is zero. */
		if (len % 7 == 0)
			randombytes_buf(prefix, sizeof(prefix));
		memcpy(seal_prefix(datagram.bytes, len), prefix, sizeof(prefix));
		if (argc == 5)
			seal(key, datagram.bytes, len);
		else
			seal_with_vector(len);
		if (send(fd, datagram.bytes, len + SEAL_SIZE, 0) < 0)
			err(1, "cannot send %zu bytes", len);
		await_reply(fd, key, len);
	}
	return 0;
}
