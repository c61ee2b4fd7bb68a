package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.paceline.testing.Http;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Keeps looking up one service on each agent, over HTTP and DNS. Every answer must have exactly the
 * expected ports. Only an agent that is restarting may be unavailable, or omit instances from an
 * answer that it marks as stale.
 */
final class SteadyLookups implements AutoCloseable {
  private record Answer(Set<Integer> ports, boolean stale) {}

  private final ScheduledExecutorService clients;
  private final Set<Integer> expected;
  private final Set<String> violations = ConcurrentHashMap.newKeySet();
  private final AtomicInteger excused = new AtomicInteger();

  /** For each client, the number of complete answers in the current step. */
  private final List<AtomicInteger> complete = new ArrayList<>();

  /** For each agent, a counter that is odd while the agent restarts. */
  private final AtomicIntegerArray phases;

  /** Starts once every agent gives the expected answer. The agents must have fixed ports. */
  SteadyLookups(List<RunningAgent> agents, String tag, String service, Set<Integer> expected) {
    this.expected = expected;
    this.clients = Executors.newScheduledThreadPool(2 * agents.size());
    this.phases = new AtomicIntegerArray(agents.size());
    for (int i = 0; i < agents.size(); i++) {
      RunningAgent agent = agents.get(i);
      repeat(i, "HTTP", () -> byHttp(agent, service + "?passing&tag=" + tag));
      repeat(i, "DNS", () -> byDns(agent, tag + "." + service + ".service.consul"));
    }
  }

  void duringRestart(int agent, Runnable restart) {
    phases.incrementAndGet(agent);
    restart.run();
    phases.incrementAndGet(agent);
  }

  /** Waits for ten more complete answers for each client, and verifies all lookups so far. */
  void verify(String step) {
    for (AtomicInteger count : complete) {
      int wanted = count.get() + 10;
      await().until(() -> count.get() >= wanted || !violations.isEmpty());
    }
    int total = complete.stream().mapToInt(count -> count.getAndSet(0)).sum();
    System.out.printf("%s: %d complete answers, %d excused%n", step, total, excused.getAndSet(0));
    assertThat(violations).as(step).isEmpty();
  }

  private void repeat(int agent, String protocol, Callable<Answer> lookup) {
    await().ignoreExceptions().until(() -> lookup.call().ports().equals(expected));
    AtomicInteger count = new AtomicInteger();
    complete.add(count);
    Runnable once =
        () -> {
          int phase = phases.get(agent);
          Object outcome;
          boolean excusable;
          try {
            Answer answer = lookup.call();
            if (answer.ports().equals(expected)) {
              count.incrementAndGet();
              return;
            }
            outcome = answer;
            excusable = answer.stale() && expected.containsAll(answer.ports());
          } catch (Exception e) {
            outcome = e;
            excusable = e instanceof IOException || e instanceof UncheckedIOException;
          }
          if (excusable && (phase % 2 == 1 || phase != phases.get(agent))) {
            excused.incrementAndGet();
          } else {
            violations.add(protocol + " of agent " + agent + ": " + outcome);
          }
        };
    var _ = clients.scheduleWithFixedDelay(once, 0, 50, TimeUnit.MILLISECONDS);
  }

  private static Answer byHttp(RunningAgent agent, String query) throws IOException {
    HttpResponse<String> response = Http.send("GET", agent.url("/v1/health/service/" + query), "");
    if (response.statusCode() / 100 == 4) {
      throw new IllegalStateException(response + ": " + response.body());
    }
    return new Answer(
        JsonParser.parseString(Http.ok(response)).getAsJsonArray().asList().stream()
            .map(entry -> entry.getAsJsonObject().getAsJsonObject("Service").get("Port").getAsInt())
            .collect(Collectors.toSet()),
        response.headers().allValues("X-Consul-KnownLeader").contains("false"));
  }

  /** Uses TCP, because a datagram that a stopping agent drops would stall the client. */
  private static Answer byDns(RunningAgent agent, String name) throws IOException {
    Message response = DnsClient.TCP.query(agent, name, Type.SRV);
    if (response.getRcode() == Rcode.SERVFAIL) {
      throw new IOException("SERVFAIL");
    }
    return new Answer(
        response.getSection(Section.ANSWER).stream()
            .map(record -> ((SRVRecord) record).getPort())
            .collect(Collectors.toSet()),
        !response.getOPT().getOptions(EDNSOption.Code.EDNS_EXTENDED_ERROR).isEmpty());
  }

  @Override
  public void close() {
    clients.shutdownNow();
  }
}
