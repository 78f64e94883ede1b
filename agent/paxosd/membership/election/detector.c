// SPDX-License-Identifier: GPL-2.0
#include <math.h>
#include <string.h>
#include "membership/election/detector.h"

#define DEVIATIONS_MAX	1000	/* phi of 217,000 */
#define MARGIN		1.25	/* above what would just have been enough */
#define BAND		2	/* in which the time-out stays as it is */
#define MEMORY		64	/* silences that passed a step */
#define ALIKE		4	/* silences that it takes to tell steps apart */
#define YOUNG		256	/* silences; with fewer, @threshold counts, too */
#define EXCESS		5	/* mistakes that may be chance */
#define RAISE		1.5	/* of the estimate, for each one above that */
#define PHASE_GAIN	(1 / 16.0)
#define INTERVAL_GAIN	(1 / 1024.0)

/* After a step, in intervals. */
static const float phases[DETECTOR_PHASES] = {
	1 / 64.0, 1 / 32.0, 1 / 16.0, 1 / 8.0, 1 / 4.0, 3 / 8.0, 1 / 2.0,
	3 / 4.0,
};

/* -log10 of the upper tail of the normal distribution. */
static double tail(double deviations)
{
	const double x = deviations / M_SQRT2;

	if (x < 5)
		return -log10(0.5 * erfc(x));
	/* erfc() would underflow: the first term of its asymptotic series. */
	return x * x / M_LN10 + log10(2 * x * sqrt(M_PI));
}

/* The inverse of tail(). */
static double deviations(double phi)
{
	double low = -8, high = DEVIATIONS_MAX, middle;
	unsigned int i;

	for (i = 0; i < 48; i++) {
		middle = (low + high) / 2;
		if (tail(middle) < phi)
			low = middle;
		else
			high = middle;
	}
	return high;
}

static double phi_of(const struct detector_peer *peer, double silence)
{
	return tail(fmin((silence - peer->mean) / peer->deviation,
			 DEVIATIONS_MAX));
}

/*
 * After how many steps are no more than @allowed silences in DETECTOR_RECUR_US
 * expected to go on?
 */
static double enough_steps(const struct detector_peer *peer,
			   const struct detector_step *steps, double allowed)
{
	double left = DETECTOR_RECUR_US / peer->interval / allowed;
	double passed = 0.5, weight = 1;
	unsigned int i;

	if (peer->excess > EXCESS)
		left *= pow(RAISE, peer->excess - EXCESS);
	for (i = 0; i < DETECTOR_STEPS; i++) {
		/* Where little was seen, it is taken to be as one step before. */
		passed = (steps[i].passed + weight * passed) /
			 (steps[i].reached + weight);
		left *= passed;
		if (left <= 1)
			return i + 1;
		/* Whether one is lost alone must be learned quickly. */
		if (i)
			weight = ALIKE;
	}
	return i + ceil(log(left) / log(1 / passed));
}

/* The shortest time-out that achieves the same, in intervals. */
static double enough(const struct detector_peer *peer, double allowed)
{
	double least = INFINITY;
	unsigned int i;

	for (i = 0; i < DETECTOR_PHASES; i++)
		least = fmin(least, phases[i] + enough_steps(peer,
							     peer->steps[i],
							     allowed));
	return least;
}

static void set_timeout(const struct detector *detector,
			struct detector_peer *peer)
{
	const struct detector_settings *settings = &detector->settings;
	double timeout = 0;

	if (!settings->adaptive || peer->learned < YOUNG)
		timeout = peer->mean + detector->deviations * peer->deviation;
	if (settings->adaptive) {
		peer->patience = fmax(peer->patience, enough(peer, BAND));
		peer->patience = fmin(peer->patience, enough(peer, 1.0 / BAND));
		timeout = fmax(timeout, peer->patience * peer->interval +
					peer->due - peer->heard);
	}
	timeout = fmax(timeout, settings->timeout_min);
	peer->timeout = fmin(timeout, settings->timeout_max);
	peer->threshold = settings->adaptive ? phi_of(peer, peer->timeout) :
					       settings->threshold;
}

/*
 * The deviation has a floor: a network that delivered the last thousand
 * heartbeats to the microsecond will not do so for ever.
 */
static void measure(const struct detector_settings *settings,
		    struct detector_peer *peer)
{
	const double n = peer->n;
	const unsigned __int128 sum = peer->sum;

	peer->mean = peer->sum / n;
	peer->deviation = fmax(sqrt(peer->n * peer->squares - sum * sum) / n,
			       settings->interval / 4.0);
}

static void add_gap(struct detector_peer *peer, uint64_t gap)
{
	const uint64_t old = peer->gaps[peer->next];

	if (peer->n < DETECTOR_WINDOW) {
		peer->n++;
	} else {
		peer->sum -= old;
		peer->squares -= (unsigned __int128)old * old;
	}
	peer->sum += gap;
	peer->squares += (unsigned __int128)gap * gap;
	peer->gaps[peer->next] = gap;
	peer->next = (peer->next + 1) % DETECTOR_WINDOW;
}

/* A silence has passed so many steps. */
static void learn_steps(struct detector_step *steps, unsigned int passed)
{
	unsigned int i;

	if (passed) {
		steps->reached -= steps->reached / MEMORY;
		steps->passed += 1 - steps->passed / MEMORY;
	}
	steps->reached++;
	for (i = 1; i <= passed && i < DETECTOR_STEPS; i++) {
		if (i < passed) {
			steps[i].reached -= steps[i].reached / MEMORY;
			steps[i].passed -= steps[i].passed / MEMORY;
		}
		steps[i].reached += passed - i + 1;
		steps[i].passed += passed - i;
	}
}

static void learn_silence(struct detector_peer *peer, uint64_t now)
{
	const double silence = (now - peer->due) / peer->interval;
	unsigned int i;

	for (i = 0; i < DETECTOR_PHASES; i++)
		learn_steps(peer->steps[i],
			    fmax(ceil(silence - phases[i]) - 1, 0));
	peer->learned++;
}

/*
 * A heartbeat came. It may be any number of intervals after the last one: some
 * are lost, and after a queue stood still many come at once.
 */
static void follow(const struct detector_settings *settings,
		   struct detector_peer *peer, uint64_t now)
{
	const double intervals = round((now - peer->due) / peer->interval);
	double late;

	peer->due += intervals * peer->interval;
	/* If this agent ran late, it only knows how many there were. */
	if (peer->since != peer->heard)
		return;
	late = now - peer->due;
	peer->due += late * PHASE_GAIN;
	if (intervals > 0)
		peer->interval += late / intervals * INTERVAL_GAIN;
	/* If jitter hides the phase, nothing else would hold the interval. */
	peer->interval = fmax(peer->interval, settings->interval / 2.0);
	peer->interval = fmin(peer->interval, settings->interval * 2.0);
}

static void forget(struct detector_peer *peer)
{
	memset(peer->steps, 0, sizeof(peer->steps));
	peer->learned = 0;
	peer->patience = INFINITY;
	peer->excess = 0;
}

void detector_init(struct detector *detector,
		   const struct detector_settings *settings, uint64_t now)
{
	uint8_t id;

	memset(detector, 0, sizeof(*detector));
	detector->settings = *settings;
	detector->deviations = deviations(settings->threshold);
	for (id = 0; id <= PAXOS_NL_MEMBERS_MAX; id++)
		detector_admit(detector, id, now);
}

void detector_admit(struct detector *detector, uint8_t member, uint64_t now)
{
	const struct detector_settings *settings = &detector->settings;
	struct detector_peer *peer = &detector->peers[member];

	*peer = (struct detector_peer) {
		.since = now,
		.threshold = settings->threshold,
		.mean = settings->interval,
		.deviation = settings->interval / 4.0,
		.due = now,
		.interval = settings->interval,
		.timeout = settings->timeout_max,
	};
	forget(peer);
}

void detector_configure(struct detector *detector,
			const struct detector_settings *settings)
{
	const struct detector_settings was = detector->settings;
	uint8_t id;

	detector->settings = *settings;
	detector->deviations = deviations(settings->threshold);
	for (id = 0; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		struct detector_peer *peer = &detector->peers[id];

		if (settings->threshold != was.threshold ||
		    settings->adaptive != was.adaptive)
			forget(peer);
		if (settings->interval != was.interval)
			peer->interval = settings->interval;
		if (peer->n) {
			measure(settings, peer);
		} else {
			peer->mean = settings->interval;
			peer->deviation = settings->interval / 4.0;
		}
		if (peer->arrivals)
			set_timeout(detector, peer);
		else
			peer->timeout = settings->timeout_max;
	}
}

/* More than half an interval is late; less is only jitter. */
void detector_awake(struct detector *detector, uint64_t due, uint64_t now)
{
	const uint32_t interval = detector->settings.interval;
	uint64_t late, health;
	uint8_t id;

	if (now < due)
		return;
	late = now - due;
	detector->late = late < UINT32_MAX ? late : UINT32_MAX;
	if (late <= interval / 2) {
		if (detector->health)
			detector->health--;
		return;
	}
	health = detector->health + 1 + late / interval;
	detector->health = health < DETECTOR_HEALTH_MAX ? health :
							  DETECTOR_HEALTH_MAX;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		struct detector_peer *peer = &detector->peers[id];

		peer->since = peer->since < due ? peer->since + late : now;
	}
}

/* The longest recent gap. An ideal time-out would have been just above it. */
static uint32_t longest(const struct detector_peer *peer)
{
	uint32_t gap = 0, i;

	for (i = 0; i < peer->n; i++)
		if (peer->gaps[i] > gap)
			gap = peer->gaps[i];
	return gap;
}

/*
 * Half of what was learned of silences longer than @gap is forgotten. The step
 * that each silence reaches is left alone: it says how often heartbeats are
 * missing, not for how long.
 */
static void forget_longer(struct detector_peer *peer, uint32_t gap)
{
	unsigned int i, j;

	for (i = 0; i < DETECTOR_PHASES; i++)
		for (j = fmax(gap / peer->interval, 1); j < DETECTOR_STEPS; j++)
			peer->steps[i][j].passed /= 2;
}

static void learn_failure(const struct detector *detector,
			  struct detector_peer *peer)
{
	const uint32_t gap = longest(peer);

	peer->failures++;
	if (!detector->settings.adaptive || !peer->n ||
	    peer->timeout <= fmax(gap * MARGIN, detector->settings.timeout_min))
		return;
	peer->late++;
	forget_longer(peer, gap);
}

void detector_heard(struct detector *detector, uint8_t member, uint64_t life,
		    uint64_t now)
{
	const struct detector_settings *settings = &detector->settings;
	struct detector_peer *peer = &detector->peers[member];
	const uint64_t silence = now - peer->since;
	const bool suspected = detector_suspects(detector, member, now);

	peer->excess -= fmin((double)silence / DETECTOR_RECUR_US, peer->excess);
	if (silence > settings->timeout_max || peer->life != life) {
		if (suspected && peer->life)
			learn_failure(detector, peer);
		peer->due = now;
	} else {
		if (suspected) {
			peer->mistakes++;
			peer->excess++;
		}
		/* If this agent ran late, the gap says nothing. */
		if (peer->since == peer->heard) {
			add_gap(peer, silence);
			learn_silence(peer, now);
		}
		follow(settings, peer, now);
	}
	if (peer->n)
		measure(settings, peer);
	peer->life = life;
	peer->heard = now;
	peer->since = now;
	peer->arrivals++;
	set_timeout(detector, peer);
}

uint64_t detector_timeout(const struct detector *detector, uint8_t member)
{
	const struct detector_settings *settings = &detector->settings;
	const uint64_t timeout = detector->peers[member].timeout +
			(uint64_t)detector->health * settings->interval;

	return timeout < settings->timeout_max ? timeout :
						 settings->timeout_max;
}

uint64_t detector_deadline(const struct detector *detector, uint8_t member)
{
	return detector->peers[member].since +
	       detector_timeout(detector, member);
}

bool detector_suspects(const struct detector *detector, uint8_t member,
		       uint64_t now)
{
	return now >= detector_deadline(detector, member);
}

double detector_phi(const struct detector *detector, uint8_t member,
		    uint64_t now)
{
	const struct detector_peer *peer = &detector->peers[member];

	return phi_of(peer, now > peer->since ? now - peer->since : 0);
}
