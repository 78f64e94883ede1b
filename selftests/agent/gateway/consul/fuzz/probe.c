// SPDX-License-Identifier: GPL-2.0
/*
 * The orders of paxos-consul-probe, and what the checked servers answer. An order is refused, or
 * gets a result with its ticket. The verdict follows from the answer, the output never shows a
 * URL's password, and a gRPC request names the service of the order.
 *
 * libcurl takes the options but is given no transfer: this file calls the callbacks instead.
 */
#include <jansson.h>
#include <stdarg.h>
#include <sys/param.h>
#include "gateway/consul/probe/attempt.h"
#include "../../../../kmod/fuzz/text.h"

#define PASSWORD "s3cret"
#define FRAME	 5

unsigned int fuzz_runs = 500;

/* What the probe has told libcurl. @status: of the HTTP response. */
static struct transfer {
	CURL *easy;
	curl_write_callback take_body, take_field;
	void *body_context, *field_context;
	const uint8_t *request;
	long request_length, status;
} transfer;

CURLcode __real_curl_easy_setopt(CURL *easy, CURLoption option, ...);
CURLcode __wrap_curl_easy_setopt(CURL *easy, CURLoption option, ...);
CURLcode __real_curl_easy_getinfo(CURL *easy, CURLINFO what, void *to);
CURLcode __wrap_curl_easy_getinfo(CURL *easy, CURLINFO what, ...);
CURLMcode __wrap_curl_multi_add_handle(CURLM *multi, CURL *easy);

CURLcode __wrap_curl_easy_setopt(CURL *easy, CURLoption option, ...)
{
	void *pointer = NULL;
	long number = 0;
	va_list args;

	va_start(args, option);
	if (option < CURLOPTTYPE_OBJECTPOINT)
		number = va_arg(args, long);
	else
		pointer = va_arg(args, void *);
	va_end(args);
	if (option == CURLOPT_WRITEFUNCTION)
		transfer.take_body = pointer;
	else if (option == CURLOPT_WRITEDATA)
		transfer.body_context = pointer;
	else if (option == CURLOPT_HEADERFUNCTION)
		transfer.take_field = pointer;
	else if (option == CURLOPT_HEADERDATA)
		transfer.field_context = pointer;
	else if (option == CURLOPT_POSTFIELDS)
		transfer.request = pointer;
	else if (option == CURLOPT_POSTFIELDSIZE)
		transfer.request_length = number;
	return pointer ? __real_curl_easy_setopt(easy, option, pointer) :
			 __real_curl_easy_setopt(easy, option, number);
}

CURLcode __wrap_curl_easy_getinfo(CURL *easy, CURLINFO what, ...)
{
	va_list args;
	void *to;

	va_start(args, what);
	to = va_arg(args, void *);
	va_end(args);
	if (what != CURLINFO_RESPONSE_CODE)
		return __real_curl_easy_getinfo(easy, what, to);
	*(long *)to = transfer.status;
	return CURLE_OK;
}

CURLMcode __wrap_curl_multi_add_handle(CURLM *multi, CURL *easy)
{
	(void)multi;
	transfer.easy = easy;
	return CURLM_OK;
}

/* At times so many that a limit is near. */
static void add_padding(struct buffer *out, struct input *input)
{
	static const size_t lengths[] = { 128, 256, PROBE_SERVICE_MOST, 1000, PROBE_OUTPUT_MOST };
	size_t n;

	if (!rarely(input, 8))
		return;
	n = PICK(input, lengths) - 8;
	n += choose(input, 16);
	memset(buffer_room(out, n), 'x', n);
	buffer_added(out, n);
}

static json_t *make_text(struct input *input, const char *start)
{
	static const char *const parts[] = {
		"a.invalid", "me:" PASSWORD "@", "/", ":80", "[::1]", "@", "?", "#", "://", "%2f",
		"%s", "\\", "\r\n", "\u00e9", "HEAD", "POST", "PUT",
	};
	struct buffer text = { 0 };
	unsigned int n = choose(input, 6);
	json_t *json;

	buffer_text(&text, start);
	while (n--) {
		buffer_text(&text, PICK(input, parts));
		add_padding(&text, input);
	}
	json = json_string(string_of(&text));
	buffer_free(&text);
	return json;
}

static json_t *make_value(struct input *input)
{
	static const json_int_t numbers[] = { 0, -1, 1000000, LLONG_MAX, LLONG_MIN };

	switch (choose(input, 6)) {
	case 0:
		return json_true();
	case 1:
		return json_integer(PICK(input, numbers));
	case 2:
		return json_pack("{s[o,i],s[]}", "Host", make_text(input, ""), 1, "");
	default:
		return make_text(input, "");
	}
}

/* Returns the length of its definition. */
static size_t make_order(struct probe_order *order, struct input *input)
{
	static const char *const kinds[][2] = {
		{ "HTTP", "http://" }, { "HTTP", "HTTPS://" }, { "GRPC", "a.invalid:1/" },
		{ "GRPC", "" }, { "TCP", "" },
	};
	static const char *const names[] = {
		"Method", "Body", "Header", "Timeout", "TLSServerName", "TLSSkipVerify",
		"DisableRedirects", "GRPCUseTLS", "HTTP", "GRPC", "TCP",
	};
	const char *const *kind = PICK(input, kinds);
	json_t *definition = json_pack("{so}", kind[0], make_text(input, kind[1]));
	struct buffer text = { .bytes = (uint8_t *)order->definition };
	unsigned int n = choose(input, 5);

	while (n--) {
		const char *name = PICK(input, names);

		json_object_set_new(definition, name, make_value(input));
	}
	memset(&order->ticket, choose(input, 256), sizeof(order->ticket));
	text.length = json_dumpb(definition, order->definition, sizeof(order->definition), 0);
	if (text.length > sizeof(order->definition))
		text.length = 0;
	if (rarely(input, 4))
		damage(&text, input);
	json_decref(definition);
	return text.length;
}

/* From memory that ends where @text ends, so that ASan sees what is beyond. Empties @text. */
static size_t give(curl_write_callback take, void *context, struct buffer *text, size_t first)
{
	char *copy = memcpy(malloc(text->length), buffer_at(text), text->length);
	size_t taken = first ? take(copy, 1, first, context) : 0;

	taken += take(copy + taken, 1, text->length - taken, context);
	free(copy);
	buffer_free(text);
	return taken;
}

static void give_body(struct buffer *body, struct input *input)
{
	const size_t length = body->length, first = choose(input, 16);

	must(give(transfer.take_body, transfer.body_context, body, MIN(first, length)) ==
	     MIN(length, PROBE_OUTPUT_MOST), "a body is not taken up to its limit");
}

static void give_field(const char *start, struct input *input)
{
	struct buffer line = { 0 };
	size_t length;

	buffer_text(&line, start);
	if (input) {
		const struct bytes raw = verbatim(input, 32);

		buffer_add(&line, raw.at, raw.length);
		add_padding(&line, input);
	}
	length = line.length;
	must(give(transfer.take_field, transfer.field_context, &line, 0) == length,
	     "a header ends the transfer");
}

static void check_request(const char *target)
{
	const char *service = strchr(target, '/') ? strchr(target, '/') + 1 : "";
	const size_t n = strnlen(service, PROBE_SERVICE_MOST), head = !n ? 0 : n < 128 ? 2 : 3;
	const uint8_t frame[] = {
		0, 0, 0, (head + n) / 256, (head + n) % 256, 1 << 3 | 2,
		n % 128 | (n >= 128) << 7, n / 128,
	};

	must(transfer.request_length == (long)(FRAME + head + n) &&
	     !memcmp(transfer.request, frame, FRAME + head) &&
	     !memcmp(transfer.request + FRAME + head, service, n), "the wrong gRPC request");
}

/* These two return the verdict that is due, or -1 if the answer leaves it open. */
static int answer_grpc(struct input *input)
{
	static const char *const fields[] = {
		"grpc-status: 0\r\n", "grpc-status: 14\r\n", "grpc-status: 01\r\n",
		"grpc-status: \r\n", "x-grpc-status: 0\r\n", "grpc-status:",
	};
	const unsigned int field = choose(input, 2) ? choose(input, 6) : 0;
	const uint8_t status = rarely(input, 4) ? choose(input, 128) : choose(input, 5);
	const uint8_t message[] = { 0, 0, 0, 0, status ? 2 : 0, 1 << 3, status };
	const bool spoiled = rarely(input, 4);
	struct buffer body = { 0 };

	buffer_add(&body, message, FRAME + message[FRAME - 1]);
	give_field("grpc-message: ", input);
	give_field(fields[field], NULL);
	if (spoiled) {
		add_padding(&body, input);
		damage(&body, input);
		give_field(choose(input, 2) ? "grpc-status: " : "", input);
	}
	give_body(&body, input);
	return spoiled ? -1 : !field && status == 1 ? PROBE_PASSING : PROBE_CRITICAL;
}

static int answer_http(struct input *input, CURLcode code)
{
	static const long statuses[] = { 200, 299, 429, 0, 199, 300, 404, 500 };
	const struct bytes raw = verbatim(input, sizeof(PASSWORD) - 1);
	struct buffer body = { 0 };

	transfer.status = PICK(input, statuses);
	buffer_add(&body, raw.at, raw.length);
	add_padding(&body, input);
	give_body(&body, input);
	if (transfer.status >= 200 && transfer.status <= 299)
		return code ? -1 : PROBE_PASSING;
	return transfer.status != 429 ? PROBE_CRITICAL : code ? -1 : PROBE_WARNING;
}

/* Would libcurl send PASSWORD as that of @text, a URL that the gateway accepts? */
static bool has_password(const char *text)
{
	CURLU *url = curl_url();
	char *password = NULL;
	bool has;

	has = (!strncasecmp(text, "http://", 7) || !strncasecmp(text, "https://", 8)) &&
	      !curl_url_set(url, CURLUPART_URL, text, 0) &&
	      !curl_url_get(url, CURLUPART_PASSWORD, &password, 0) && strstr(password, PASSWORD);
	curl_free(password);
	curl_url_cleanup(url);
	return has;
}

static const char *text_of(const json_t *definition, const char *name)
{
	return json_string_value(json_object_get(definition, name)) ?: "";
}

static void run(const struct probe_order *order, const json_t *definition, struct input *input)
{
	static const CURLcode codes[] = {
		CURLE_COULDNT_CONNECT, CURLE_OPERATION_TIMEDOUT, CURLE_RECV_ERROR,
		CURLE_WRITE_ERROR,
	};
	const CURLcode code = rarely(input, 4) ? PICK(input, codes) : CURLE_OK;
	const char *url = text_of(definition, "HTTP"), *password = strstr(url, PASSWORD);
	struct probe_result result;
	bool secret = false;
	int due;

	if (*text_of(definition, "TCP")) {
		due = code ? PROBE_CRITICAL : PROBE_PASSING;
	} else if (*text_of(definition, "GRPC")) {
		check_request(text_of(definition, "GRPC"));
		due = answer_grpc(input);
	} else {
		due = answer_http(input, code);
		secret = password && !strstr(password + 1, PASSWORD) && has_password(url) &&
			 !strstr(text_of(definition, "Method"), PASSWORD);
	}
	memset(&result, 0xff, sizeof(result));
	attempt_end(NULL, transfer.easy, code, &result);
	must(!memcmp(&result.ticket, &order->ticket, sizeof(result.ticket)), "the wrong ticket");
	must(*result.output && memchr(result.output, 0, sizeof(result.output)), "no output");
	if (getenv("FUZZ_TRACE"))
		fprintf(stderr, "%u %s\n", result.verdict, result.output);
	must(due < 0 ? result.verdict <= PROBE_CRITICAL : result.verdict == (uint32_t)due,
	     "the wrong verdict");
	must(!secret || !strstr(result.output, PASSWORD), "the output shows a password");
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	static struct probe_order order;
	struct input input = { bytes, bytes + size };
	const size_t length = make_order(&order, &input);
	json_t *definition = json_loadb(order.definition, length, 0, NULL);

	transfer = (struct transfer){ 0 };
	if (attempt_begin(NULL, &order, length)) {
		must(definition && transfer.easy, "a malformed order is accepted");
		run(&order, definition, &input);
	} else {
		must(!transfer.easy, "a refused order is run");
		must(!definition || *text_of(definition, "TLSServerName"), "an order is refused");
	}
	json_decref(definition);
	return 0;
}
