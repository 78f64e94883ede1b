// SPDX-License-Identifier: GPL-2.0
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <sasl/sasl.h>
#include <sasl/saslplug.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>
#include "base/plain_text.h"
#include "base/wrong.h"
#include "exchange.h"
#include "gateway/privsep/paths.h"
#include "options.h"
#include "users.h"

#define SERVICE "zookeeper"
#define HOST	"zk-sasl-md5"	/* ZooKeeper's clients use it for every server */
/* The library declares callbacks without their arguments. */
#define CALLBACK(id, function) { id, (int (*)(void))(void (*)(void))(function), NULL }

static gss_cred_id_t keytab;
/* Kerberos opens a keytab by its name at each login. So it gets a copy that this user can read. */
static int keytab_copy = -1;
/* The one whose step is running. */
static struct exchange *current;

static int exchange_look_up(void *context, sasl_server_params_t *params, unsigned int flags,
			    const char *user, unsigned int length)
{
	char password[PASSWORD_SIZE];
	int result = SASL_NOUSER;

	(void)context, (void)length;
	if (current->kerberos || flags & SASL_AUXPROP_AUTHZID)
		return SASL_OK;
	if (!users_find(user, password, current->why, sizeof(current->why))) {
		current->state = EXCHANGE_BROKEN;
		result = SASL_UNAVAIL;
	} else if (*password) {
		result = params->utils->prop_set(params->propctx, SASL_AUX_PASSWORD, password,
						 strlen(password));
	}
	explicit_bzero(password, sizeof(password));
	return result;
}

static int exchange_offer_users(const sasl_utils_t *utils, int most, int *version,
				sasl_auxprop_plug_t **plugin, const char *name)
{
	static sasl_auxprop_plug_t users = { .auxprop_lookup = exchange_look_up };

	(void)utils, (void)name;
	*version = SASL_AUXPROP_PLUG_VERSION;
	*plugin = &users;
	return most < SASL_AUXPROP_PLUG_VERSION ? SASL_BADVERS : SASL_OK;
}

/* Other plugins would bring in the system's user databases. */
static int exchange_choose_plugin(void *context, const char *file, sasl_verify_type_t type)
{
	(void)context, (void)type;
	return (options.sasl_users[0] && strstr(file, "/libdigestmd5.")) ||
	       (options.keytab[0] && strstr(file, "/libgssapiv2.")) ? SASL_OK : SASL_CONTINUE;
}

/* Otherwise the library writes to syslog, without any limit. */
static int exchange_log(void *context, int level, const char *message)
{
	(void)context, (void)level, (void)message;
	return SASL_OK;
}

/* As in ZooKeeper, the id that a client asks to act as is ignored. It gets its own. */
static int exchange_authorize(sasl_conn_t *sasl, void *context, const char *wanted,
			      unsigned int wanted_length, const char *proven,
			      unsigned int proven_length, const char *realm,
			      unsigned int realm_length, struct propctx *properties)
{
	(void)sasl, (void)context, (void)wanted, (void)wanted_length, (void)proven;
	(void)proven_length, (void)realm, (void)realm_length, (void)properties;
	return SASL_OK;
}

static bool exchange_has(const char *mechanism)
{
	const char **name = sasl_global_listmech();

	while (name && *name && strcmp(*name, mechanism))
		name++;
	return name && *name;
}

/* Without a name, tickets for any of its principals are accepted, and DNS plays no part. */
static bool exchange_acquire(const char *path, char *error, size_t size)
{
	gss_key_value_element_desc element = { "keytab", path };
	const gss_key_value_set_desc from = { 1, &element };
	gss_buffer_desc text = GSS_C_EMPTY_BUFFER;
	OM_uint32 minor, ignored, more = 0;

	if (!gss_acquire_cred_from(&minor, GSS_C_NO_NAME, GSS_C_INDEFINITE, gss_mech_set_krb5,
				   GSS_C_ACCEPT, &from, &keytab, NULL, NULL))
		return true;
	gss_display_status(&ignored, minor, GSS_C_MECH_CODE, GSS_C_NO_OID, &more, &text);
	snprintf(error, size, "cannot use KerberosKeytab: %.*s", (int)text.length,
		 text.value ? (const char *)text.value : "");
	gss_release_buffer(&ignored, &text);
	return false;
}

/* If this fails, the copy has no keys. */
static bool exchange_copy_keytab(void)
{
	const int fd = ftruncate(keytab_copy, 0) ? -1 : paths_open(options.keytab);
	char block[4096];
	off_t at = 0;
	ssize_t n;

	if (fd < 0)
		return false;
	while ((n = read(fd, block, sizeof(block))) > 0 && pwrite(keytab_copy, block, n, at) == n)
		at += n;
	explicit_bzero(block, sizeof(block));
	close(fd);
	return !n;
}

static bool exchange_open_keytab(char *error, size_t size)
{
	OM_uint32 ignored;
	char copy[32];

	/* The original first, so that an error names it. */
	if (!exchange_acquire(options.keytab, error, size))
		return false;
	gss_release_cred(&ignored, &keytab);
	keytab_copy = memfd_create("keytab", MFD_CLOEXEC);
	if (keytab_copy < 0 || !exchange_copy_keytab())
		return wrong_with(false, error, size, "cannot copy KerberosKeytab: %m");
	snprintf(copy, sizeof(copy), "/proc/self/fd/%d", keytab_copy);
	return exchange_acquire(copy, error, size);
}

const char *exchanges_start(void)
{
	static const sasl_callback_t callbacks[] = {
		CALLBACK(SASL_CB_VERIFYFILE, exchange_choose_plugin),
		CALLBACK(SASL_CB_LOG, exchange_log),
		CALLBACK(SASL_CB_PROXY_POLICY, exchange_authorize),
		CALLBACK(SASL_CB_LIST_END, NULL),
	};
	static char error[512];
	char password[PASSWORD_SIZE];

	/* Without a name, it reads no configuration file of its own. */
	if (sasl_server_init(callbacks, NULL) ||
	    sasl_auxprop_add_plugin("users", exchange_offer_users))
		return "cannot start Cyrus SASL";
	if (options.sasl_users[0] && !exchange_has("DIGEST-MD5"))
		return "SASLUserFile needs the DIGEST-MD5 plugin of Cyrus SASL (on Debian: apt install libsasl2-modules)";
	if (options.keytab[0] && !exchange_has("GSSAPI"))
		return "KerberosKeytab needs the GSSAPI plugin of Cyrus SASL (on Debian: apt install libsasl2-modules-gssapi-mit)";
	if ((options.sasl_users[0] && !users_find("", password, error, sizeof(error))) ||
	    (options.keytab[0] && !exchange_open_keytab(error, sizeof(error))))
		return error;
	return NULL;
}

/* The library omits the default realm, and no other. ZooKeeper's ids have it. */
static char *exchange_add_realm(const char *name)
{
	gss_buffer_desc in = { strlen(name), (void *)name }, out = GSS_C_EMPTY_BUFFER;
	gss_name_t imported = GSS_C_NO_NAME, whole = GSS_C_NO_NAME;
	char *principal = NULL;
	OM_uint32 minor;

	if (!gss_import_name(&minor, &in, GSS_C_NT_USER_NAME, &imported) &&
	    !gss_canonicalize_name(&minor, imported, gss_mech_krb5, &whole) &&
	    !gss_display_name(&minor, whole, &out, NULL))
		principal = strndup(out.value, out.length);
	gss_release_buffer(&minor, &out);
	gss_release_name(&minor, &whole);
	gss_release_name(&minor, &imported);
	return principal;
}

/* Principals of other realms stay whole, so that they cannot pass for local ones. */
static char *exchange_name(const struct exchange *exchange, const char *name)
{
	char *id, *host, *realm;

	if (!exchange->kerberos || strchr(name, '@'))
		return strdup(name);
	id = options.remove_realm ? strdup(name) : exchange_add_realm(name);
	if (!id || !options.remove_host)
		return id;
	host = id + strcspn(id, "/@");
	realm = strchrnul(id, '@');
	memmove(host, realm, strlen(realm) + 1);
	return id;
}

static void exchange_fail(struct exchange *exchange, enum exchange_state state, const char *why)
{
	exchange->state = state;
	plain_quote(exchange->why, sizeof(exchange->why), why);
}

/* No mechanism is named, but only Kerberos begins with a token. */
static bool exchange_begin(struct exchange *exchange, struct bytes token)
{
	static const sasl_security_properties_t no_layer = { .max_ssf = 0 };

	exchange->kerberos = token.length;
	if (exchange->kerberos && !options.keytab[0])
		exchange_fail(exchange, EXCHANGE_REFUSED,
			      "it wants SASL with Kerberos, but KerberosKeytab is not set");
	else if (!exchange->kerberos && !options.sasl_users[0])
		exchange_fail(exchange, EXCHANGE_REFUSED,
			      "it wants SASL with DIGEST-MD5, but SASLUserFile is not set");
	else if (exchange->kerberos && !exchange_copy_keytab())
		exchange_fail(exchange, EXCHANGE_BROKEN, "cannot read KerberosKeytab");
	else if (sasl_server_new(SERVICE, HOST, NULL, NULL, NULL, NULL, SASL_SUCCESS_DATA,
				 &exchange->sasl) ||
		 sasl_setprop(exchange->sasl, SASL_SEC_PROPS, &no_layer) ||
		 sasl_setprop(exchange->sasl, SASL_GSS_CREDS, keytab))
		exchange_fail(exchange, EXCHANGE_BROKEN, "Cyrus SASL cannot begin an exchange");
	return exchange->state == EXCHANGE_GOES_ON;
}

void exchange_step(struct exchange *exchange, struct bytes token)
{
	const char *in = (const char *)token.at, *out = NULL;
	unsigned int length = 0;
	const void *name;
	int result;

	current = exchange;
	if (exchange->sasl)
		result = sasl_server_step(exchange->sasl, in, token.length, &out, &length);
	else if (exchange_begin(exchange, token))
		result = sasl_server_start(exchange->sasl, token.length ? "GSSAPI" : "DIGEST-MD5",
					   token.length ? in : NULL, token.length, &out, &length);
	else
		return;
	exchange->answer = (struct bytes){ (const uint8_t *)(out ?: ""), length };
	if (result == SASL_CONTINUE || exchange->state == EXCHANGE_BROKEN)
		return;
	if (result || sasl_getprop(exchange->sasl, SASL_AUTHUSER, &name)) {
		exchange_fail(exchange, EXCHANGE_REFUSED, sasl_errdetail(exchange->sasl));
		return;
	}
	exchange->state = EXCHANGE_DONE;
	exchange->name = exchange_name(exchange, name);
	if (!exchange->name)
		exchange_fail(exchange, EXCHANGE_BROKEN, "cannot find its Kerberos realm");
}

void exchange_end(struct exchange *exchange)
{
	sasl_dispose(&exchange->sasl);
	free(exchange->name);
}
