// SPDX-License-Identifier: GPL-2.0
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.SessionConnectionStateErrorPolicy;
import org.apache.curator.retry.RetryForever;

/**
 * Contends for a lock and two leaderships with Curator's recipes, and keeps what it wins. Beside
 * that, RIVALS more sessions take turns at another lock. It prints what happens.
 *
 * usage: Contender.java SERVERS TIMEOUT-MS NAME RIVALS
 */
public class Contender {
	static final AtomicInteger holders = new AtomicInteger();

	static CuratorFramework connect(String[] arguments, String name) {
		int timeout = Integer.parseInt(arguments[1]);
		CuratorFramework client = CuratorFrameworkFactory.builder()
			.connectString(arguments[0]).sessionTimeoutMs(timeout).connectionTimeoutMs(timeout)
			.retryPolicy(new RetryForever(200))
			// By default a leader resigns as soon as its connection is lost.
			.connectionStateErrorPolicy(new SessionConnectionStateErrorPolicy()).build();

		client.getConnectionStateListenable().addListener(
			(ignored, state) -> System.out.println(name + " is " + state));
		client.start();
		return client;
	}

	static void takeTurns(CuratorFramework client, String name) {
		InterProcessMutex lock = new InterProcessMutex(client, "/busy");

		try {
			while (true) {
				lock.acquire();
				System.out.println(name + " is one of " + holders.incrementAndGet());
				Thread.sleep(200);
				holders.decrementAndGet();
				lock.release();
			}
		} catch (Exception error) {
			error.printStackTrace();
			System.exit(1);
		}
	}

	public static void main(String[] arguments) throws Exception {
		CuratorFramework client = connect(arguments, arguments[2]);
		LeaderLatch latch = new LeaderLatch(client, "/latch");

		for (int i = 0; i < Integer.parseInt(arguments[3]); i++) {
			String name = "rival" + i;

			new Thread(() -> takeTurns(connect(arguments, name), name)).start();
		}
		latch.addListener(new LeaderLatchListener() {
			public void isLeader() {
				System.out.println("wins latch");
			}

			public void notLeader() {
				System.out.println("loses latch");
			}
		});
		latch.start();
		new LeaderSelector(client, "/selector", new LeaderSelectorListenerAdapter() {
			public void takeLeadership(CuratorFramework ignored) throws InterruptedException {
				System.out.println("wins selector");
				try {
					Thread.currentThread().join();
				} finally {
					System.out.println("loses selector");
				}
			}
		}).start();
		new InterProcessMutex(client, "/mutex").acquire();
		System.out.println("wins mutex");
		Thread.currentThread().join();
	}
}
