# SPDX-License-Identifier: GPL-2.0
"""Sessions take turns: each sends a burst to both servers, logs in, moves, or ends."""
import collections
import itertools

import known
import raw
from call import Call, failure
from compare import Comparison, Mismatch, now, same
from generate import NODES, SUPER, Generator
from outcomes import Outcomes
from raw import Op
from session import Session, answers
from tree import BUILT_IN, Tree

SESSIONS = 5
SYNC = Call(raw.sync, path="/")


class Rounds:
    def __init__(self, random, zookeeper, gateways):
        self.random, self.zookeeper, self.gateways = random, zookeeper, gateways
        self.generator, self.comparison = Generator(random), Comparison()
        self.tree, self.outcomes = Tree.new(), Outcomes()
        self.requests, self.in_flight = 0, ()
        self.history = collections.deque(maxlen=30)
        self.numbers = itertools.count(1)
        self.sessions = []
        self.last = None    # the session that is known to have seen every change

    def run(self, requests):
        self.admin = self.start()
        self.exchange(self.admin, [Call(raw.auth, scheme="digest", credentials=SUPER)])
        known.prepare(self.admin)
        self.sweep()
        self.sessions = [self.start() for _ in range(SESSIONS)]
        turns, weights = zip((self.burst, 80), (self.login, 8), (self.leave, 4), (self.move, 2),
                             (self.close, 2), (self.fail_login, 1), (lambda _: self.sweep(), 2))
        while self.requests < requests:
            session = self.random.choice(self.sessions)
            self.generator.begin(self.tree, session)
            if session.connected:
                self.random.choices(turns, weights)[0](session)
            else:
                self.move(session)
            yield self.requests
        self.sweep()

    # Turns

    def burst(self, session):
        self.catch_up(session, list(known.adapt(session, self.generator.burst())))

    def login(self, session):
        # ZooKeeper lets auth overtake the requests and events before it.
        self.catch_up(session)
        self.exchange(session, [self.generator.login()])

    def fail_login(self, session):
        self.catch_up(session)
        self.exchange(session, [self.generator.bad_login()])
        session.await_close()

    def leave(self, session):
        self.catch_up(session)
        session.drop()

    def move(self, session):
        """Reconnect, with or without the old connection still open, and set some watches."""
        if session.connected:
            self.catch_up(session)
        before = session.gateway
        self.connect(session)
        self.outcomes.add("connect", "same-gateway" if before is session.gateway else
                          "other-gateway")
        self.catch_up(session)
        watches = known.adapt_watches(session, self.generator.watches())
        encode = raw.set_watches2 if "recursive" in watches else raw.set_watches
        theirs, ours = (Call(encode, zxid=zxid, **watches)
                        for zxid in self.random.choice(session.seen))
        self.exchange(session, [theirs], [ours])

    def close(self, session):
        others = [other for other in self.sessions if other.connected and other is not session]
        for each in (*others, session):
            self.catch_up(each)
        self.exchange(session, [Call(raw.close_session)], closing=True)
        session.await_close()
        self.tree.close(session)
        for other in others:
            self.exchange(other, [SYNC], closing=True)
        if self.generator.chance(0.3):
            self.connect(session)
            self.outcomes.add("connect", "expired")
            session.await_close()
        self.sessions[self.sessions.index(session)] = self.start()

    def sweep(self):
        """As the superuser, compare the whole tree. Then prune it, and unlock its top."""
        paths = sorted(self.tree, reverse=True)
        calls = [Call(encode, path=path) for path in paths
                 for encode in (raw.get_children2, raw.get_data, raw.get_acl)]
        share = 1 if self.generator.chance(0.1) else 0.7 if len(paths) > NODES else 0
        calls += [Call(raw.delete, path=path) for path in paths
                  if path not in BUILT_IN and self.generator.chance(share)]
        calls += [Call(raw.set_acl, path=path, acl=raw.OPEN) for path in ("/zookeeper", "/")]
        self.catch_up(self.admin, calls)

    # Talking to both servers

    def start(self):
        session = Session(next(self.numbers))
        self.connect(session)
        self.comparison.session(session.theirs.session, session.ours.session)
        self.outcomes.add("connect", "new")
        return session

    def connect(self, session):
        index = self.random.randrange(len(self.gateways))
        source = self.random.choice(("127.0.0.1", "127.0.0.2"))
        self.history.append((self.requests, session, f"connects from {source} to gateway {index}"))
        session.gateway, self.last = self.gateways[index], None
        session.connect((self.zookeeper.port, session.gateway.port), source=source)

    def catch_up(self, session, calls=()):
        """Send CALLS, after a sync if the session's gateway may not have the last change yet."""
        self.exchange(session, calls if self.last is session else [SYNC, *calls])

    def exchange(self, session, calls, our_calls=None, closing=False):
        """Pipeline CALLS to both servers at once, and compare all that comes back."""
        self.last = session
        sent, self.in_flight = now(), calls
        session.ours.send(*our_calls or calls)
        refusals = [known.refusal(call) for call in calls]
        expected = self.ask_zookeeper(
            session, [call for call, refusal in zip(calls, refusals) if not refusal])
        for call, refusal, ours in zip(calls, refusals, answers(session.ours, calls)):
            if not refusal:
                self.judge(session, call, next(expected), ours, sent, closing)
            elif failure(ours[0]) and not ours[1]:
                self.outcomes.add(f"refused: {refusal}", failure(ours[0]).name)
            else:
                raise Mismatch(f"{call} should be refused ({refusal}), but got {ours}")
        self.in_flight = ()

    def ask_zookeeper(self, session, calls):
        def exchange(part):
            session.theirs.send(*part)
            return answers(session.theirs, part)

        theirs = []
        for part in known.parts(map(known.translate, calls)):
            theirs += known.ask(exchange, part)
        return known.correct(session, calls, theirs)

    def judge(self, session, call, their_answer, our_answer, sent, closing):
        (theirs, their_events), (ours, our_events) = their_answer, our_answer
        self.requests += 1
        self.history.append((self.requests, session, call, their_answer, our_answer))
        self.comparison.reply(call, theirs, ours, sent)
        if their_events or our_events:
            # Neither server promises an order in which it deletes a session's nodes.
            order = sorted if closing else list
            same("the events before the answer", order(their_events), order(our_events))
            kind = ("event of closeSession" if closing else "event of setWatches"
                    if call.op in (Op.SET_WATCHES, Op.SET_WATCHES2) else "event")
            for event in their_events:
                self.outcomes.add(kind, event.type.name)
        self.outcomes.reply(call, theirs)
        if call.op not in (Op.AUTH, Op.PING):
            session.seen.append((theirs.zxid, ours.zxid))
        if not failure(theirs):
            for step in call.changes():
                self.tree.apply(step, session)
