// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>
#include "common/base64.h"
#include "common/plain_text.h"
#include "key.h"
#include "print.h"

#define BASE64_SIZE sodium_base64_ENCODED_LEN(PAXOS_KEY_SIZE, \
					      sodium_base64_VARIANT_ORIGINAL)

int run_genkey(const struct arguments *arguments)
{
	uint8_t key[PAXOS_KEY_SIZE];
	char text[BASE64_SIZE];

	if (getrandom(key, sizeof(key), 0) != sizeof(key))
		return wrong(arguments, "cannot get random bytes: %s",
			     strerror(errno));
	sodium_bin2base64(text, sizeof(text), key, sizeof(key),
			  sodium_base64_VARIANT_ORIGINAL);
	if (print_json) {
		json_object(NULL);
		json_string("key", text);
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
		json_object(NULL);
		json_string("cluster", text);
		json_end();
	} else {
		print("%s\n", text);
	}
	return EXIT_FINE;
}

static int parse_key(char *text, uint8_t key[PAXOS_KEY_SIZE])
{
	size_t length;

	text += strspn(text, " \t");
	text[strcspn(text, " \t\n")] = '\0';
	if (!base64_decode(key, PAXOS_KEY_SIZE, text, strlen(text), NULL,
			   &length, sodium_base64_VARIANT_ORIGINAL) ||
	    length != PAXOS_KEY_SIZE)
		return -1;
	return 0;
}

int key_read(const struct arguments *arguments, const char *path,
	     uint8_t key[PAXOS_KEY_SIZE])
{
	int fd = open(path, O_RDONLY | O_CLOEXEC), result;
	struct stat status;
	char text[256], *plain;
	const char *fault;
	ssize_t length;

	if (fd < 0) {
		wrong(arguments, "cannot open the key '%s': %s", path,
		      strerror(errno));
		return -1;
	}
	length = read(fd, text, sizeof(text) - 1);
	if (length < 0) {
		wrong(arguments, "cannot read the key '%s': %s", path,
		      strerror(errno));
		close(fd);
		return -1;
	}
	if (!fstat(fd, &status) && S_ISREG(status.st_mode) &&
	    status.st_mode & 0007)
		complain("%s holds the key and other users can read it: chmod o= %s",
			 path, path);
	close(fd);
	plain = plain_text(text, length, &fault);
	result = plain ? parse_key(plain, key) : -1;
	if (plain)
		sodium_memzero(plain, strlen(plain));
	free(plain);
	sodium_memzero(text, sizeof(text));
	if (result)
		wrong(arguments, "'%s' must hold 16 bytes in base64, as paxosctl genkey prints them",
		      path);
	return result;
}
