package io.paceline.system.kubernetes;

import static org.awaitility.Awaitility.await;

import io.paceline.testing.agent.PacelineJar;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A running {@link WebCaller} and its results. All timestamps use this machine's clock. */
final class WebTraffic implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /**
   * The result of one lookup and the call that followed it.
   *
   * @param status the DNS response code, or the error if there was no response
   * @param call "ok", or the reason the call failed
   */
  record Sample(
      long sentMillis, long answeredMillis, String status, Set<String> addresses, String call) {
    static Sample parse(String line) {
      String[] fields = line.split("\\|", -1);
      Set<String> addresses =
          Arrays.stream(fields[4].split(","))
              .filter(address -> !address.isEmpty())
              .collect(Collectors.toSet());
      return new Sample(
          Long.parseLong(fields[1]), Long.parseLong(fields[2]), fields[3], addresses, fields[5]);
    }

    boolean isAnswered() {
      return status.equals("NOERROR");
    }

    boolean callFailed() {
      return !call.equals("ok");
    }
  }

  private final String place;
  private final TimedOutput output;

  private WebTraffic(String place, TimedOutput output) {
    this.place = place;
    this.output = output;
    awaitSample(System.currentTimeMillis(), sample -> !sample.callFailed());
  }

  /** Creates the pod that the caller runs in. */
  static void createPod(LocalKubernetes cluster, String node) {
    cluster.shell(
        """
        kubectl run caller --image busybox:1.38 --overrides '{"spec": {"nodeName": "%s"}}' -- sleep 86400
        kubectl wait pod/caller --for condition=Ready --timeout 3m
        """
            .formatted(node));
  }

  /**
   * Starts a caller in the caller pod's network namespace. It queries CoreDNS, which runs on n1.
   */
  static WebTraffic fromPod(LocalKubernetes cluster) {
    String server = cluster.isIpv6() ? "fd96::10" : "10.96.0.10";
    String node = cluster.shell("kubectl get pod caller -o jsonpath='{.spec.nodeName}'");
    String container =
        cluster.shell(
            "kubectl get pod caller -o jsonpath='{.status.containerStatuses[0].containerID}'"
                + " | cut -d/ -f3");
    String pid =
        cluster.run(
            "on",
            node,
            "cat",
            "/run/containerd/io.containerd.runtime.v2.task/k8s.io/" + container + "/init.pid");
    return start(cluster, "pod", server, 53, "on", node, "nsenter", "--net", "--target", pid);
  }

  /** Starts a caller on the external machine. It queries that machine's local agent. */
  static WebTraffic fromOutside(LocalKubernetes cluster) {
    return start(cluster, "outside", "127.0.0.1", 8600, "outside");
  }

  private static WebTraffic start(
      LocalKubernetes cluster, String place, String server, int port, String... prefix) {
    List<String> words = new ArrayList<>(List.of(prefix));
    words.addAll(List.of(PacelineJar.JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    words.addAll(List.of("-cp", System.getProperty("java.class.path"), WebCaller.class.getName()));
    words.addAll(List.of(server, Integer.toString(port), cluster.isIpv6() ? "AAAA" : "A"));
    return new WebTraffic(place, cluster.follow(words.toArray(String[]::new)));
  }

  /** Normalizes an IP address to the format used in the samples. */
  static String canonical(String address) {
    try {
      return InetAddress.getByName(address).getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(address, e);
    }
  }

  String place() {
    return place;
  }

  /**
   * Waits for all lookups sent in the given interval to finish and returns them in the order they
   * were sent.
   */
  List<Sample> between(long fromMillis, long toMillis) {
    awaitSample(toMillis + WebCaller.TIMEOUT.toMillis(), sample -> true);
    return samplesSince(fromMillis).stream()
        .filter(sample -> sample.sentMillis < toMillis)
        .toList();
  }

  /** Waits for a matching lookup that is sent after the given time. */
  void awaitSample(long afterMillis, Predicate<Sample> condition) {
    await("a lookup from " + place)
        .atMost(TIMEOUT)
        .until(() -> samplesSince(afterMillis).stream().anyMatch(condition));
  }

  /**
   * Returns how long a change took to show up consistently in the answers. The polling interval can
   * inflate the result by as much as 100 ms.
   */
  static long delayMillis(long changedMillis, List<Sample> samples, Predicate<Sample> showsIt) {
    Sample first = null;
    for (Sample sample : samples) {
      if (sample.sentMillis >= changedMillis && sample.isAnswered()) {
        first = !showsIt.test(sample) ? null : first == null ? sample : first;
      }
    }
    if (first == null) {
      throw new AssertionError("the answers do not show the change at " + changedMillis);
    }
    return first.answeredMillis - changedMillis;
  }

  private List<Sample> samplesSince(long fromMillis) {
    return output.lines().stream()
        .filter(line -> line.atMillis() >= fromMillis)
        .map(TimedOutput.Line::text)
        .filter(text -> text.startsWith("sample|"))
        .map(Sample::parse)
        .filter(sample -> sample.sentMillis >= fromMillis)
        .sorted(Comparator.comparingLong(Sample::sentMillis))
        .toList();
  }

  @Override
  public void close() {
    output.close();
  }
}
