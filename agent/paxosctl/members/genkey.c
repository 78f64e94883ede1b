// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/whole_file.h"
#include "genkey.h"
#include "member/config.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"

#define BASE64_SIZE sodium_base64_ENCODED_LEN(PAXOS_KEY_SIZE, \
					      sodium_base64_VARIANT_ORIGINAL)

int run_genkey(const struct arguments *arguments)
{
	uint8_t key[PAXOS_KEY_SIZE];
	char text[BASE64_SIZE];

	if (whole_file_hide(STDOUT_FILENO))
		return wrong(arguments, WHOLE_FILE_NOT_HIDDEN);
	if (getrandom(key, sizeof(key), 0) != sizeof(key))
		return wrong(arguments, "cannot get random bytes: %s",
			     strerror(errno));
	sodium_bin2base64(text, sizeof(text), key, sizeof(key),
			  sodium_base64_VARIANT_ORIGINAL);
	if (print_json) {
		json_put_object(NULL);
		json_put_string("key", text);
		json_end();
	} else {
		print("%s\n", text);
	}
	sodium_memzero(key, sizeof(key));
	sodium_memzero(text, sizeof(text));
	return EXIT_FINE;
}

int run_gencluster(const struct arguments *arguments)
{
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	char text[2 * PAXOS_CLUSTER_SIZE + 1];

	if (getrandom(cluster, sizeof(cluster), 0) != sizeof(cluster))
		return wrong(arguments, "cannot get random bytes: %s",
			     strerror(errno));
	sodium_bin2hex(text, sizeof(text), cluster, sizeof(cluster));
	if (print_json) {
		json_put_object(NULL);
		json_put_string("cluster", text);
		json_end();
	} else {
		print("%s\n", text);
	}
	return EXIT_FINE;
}

int key_read(const struct arguments *arguments, const char *path,
	     uint8_t key[PAXOS_KEY_SIZE])
{
	char error[512];
	mode_t mode;

	if (config_read_key(path, key, &mode, error, sizeof(error))) {
		wrong(arguments, "%s", error);
		return -1;
	}
	if (S_ISREG(mode) && mode & 0007)
		complain("%s holds the key and other users can read it: chmod o= %s",
			 path, path);
	return 0;
}
