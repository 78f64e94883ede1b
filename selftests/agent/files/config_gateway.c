// SPDX-License-Identifier: GPL-2.0
/*
 * The settings that all gateways have. What is accepted is within the limits of their manuals,
 * and lets no other host connect in plain text unless it says so.
 */
#include "format.h"
#include "gateway/net/place.h"
#include "gateway/settings.h"

/* Listeners are opened from this text. */
static void check_place(const char *place)
{
	char again[PLACE_SIZE];

	REQUIRE(!place_parse(again, place) && !strcmp(again, place));
}

int gateway_read(struct settings *settings)
{
	unsigned int i;

	if (settings_read(settings, FORMAT_PATH, trial_error, sizeof(trial_error)))
		return -1;
	REQUIRE(settings->n_listen && settings->n_listen <= 8 && settings->n_metrics_listen <= 8);
	for (i = 0; i < settings->n_listen; i++) {
		const char *place = settings->listen[i];

		check_place(place);
		REQUIRE(place_is_tls(place) ? *settings->certificate :
					      settings->allow_plaintext || !place_is_public(place));
	}
	for (i = 0; i < settings->n_metrics_listen; i++) {
		check_place(settings->metrics_listen[i]);
		REQUIRE(!place_is_tls(settings->metrics_listen[i]));
	}
	REQUIRE(IS_STRING(settings->user) && IS_STRING(settings->cipher_priority));
	REQUIRE(IS_PATH(settings->certificate) && IS_PATH(settings->private_key));
	REQUIRE(IS_PATH(settings->client_ca) && IS_PATH(settings->revocation_list));
	REQUIRE(!*settings->revocation_list || *settings->client_ca);
	REQUIRE(IS_PATH(settings->metrics));
	REQUIRE(strlen(settings->prefix) <= 64 && strchr(settings->prefix, '\0')[-1] == '/');
	REQUIRE(strncmp(settings->prefix, "dlm/", strlen("dlm/")));
	REQUIRE(settings->quota <= 1ULL << 40 && settings->txn_ops <= 4096);
	return 0;
}
