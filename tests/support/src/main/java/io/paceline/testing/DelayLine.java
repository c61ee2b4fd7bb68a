package io.paceline.testing;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Two network interfaces on one host that are connected by a slow wire. A user-space program delays
 * the frames between two tap devices, because not every kernel has netem. The wire is removed when
 * the host is closed.
 *
 * @param near the name of one interface
 * @param far the name of the other
 */
public record DelayLine(String near, String far) {
  /**
   * Creates the interfaces and brings them up.
   *
   * @param name distinguishes the line from others on the host; at most 10 characters
   * @param jitter how much a round trip may be shorter or longer
   */
  public static DelayLine start(IsolatedHost host, String name, Duration roundTrip, Duration jitter)
      throws IOException {
    DelayLine line = new DelayLine("near-" + name, "far-" + name);
    for (String tap : List.of(line.near, line.far)) {
      host.ip("tuntap add " + tap + " mode tap");
      host.ip("link set dev " + tap + " up");
    }
    String hub = "/run/hub-" + name;
    String vdeSwitch = RealProgram.VDE_SWITCH.path().toString();
    // The standard input of a ChildProcess stays open. Both programs exit when it ends.
    host.start(vdeSwitch, "--hub", "--tap", line.far, "--sock", hub)
        .await("its socket", () -> host.run("ls", hub).contains("ctl"));
    String oneWay = roundTrip.toMillis() / 2 + "+" + jitter.toMillis() / 2;
    String wirefilter = RealProgram.WIREFILTER.path().toString();
    host.start(wirefilter, "-d", oneWay, "-v", hub + ":tap://" + line.near);
    return line;
  }
}
