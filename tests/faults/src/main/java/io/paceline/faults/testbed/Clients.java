package io.paceline.faults.testbed;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Observer.Api;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.history.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs clients that query the members and record the answers. Each member has two polling clients
 * and one subscribing client.
 *
 * <p>A member loads some services only on demand, so one client's queries could mask a bug that
 * affects another client. To avoid this, each datacenter has one service that is only polled and
 * one that is only subscribed to.
 *
 * @param threads the threads that poll
 * @param subscribers the threads that wait in blocking queries
 */
record Clients(Recorder recorder, Background threads, Background subscribers) {
  /**
   * The name of a nonexistent service. Members must report it as absent even during unrelated
   * faults.
   */
  static final String NO_SUCH_SERVICE = "nothing";

  /** The interval at which a client polls each of its services. */
  private static final Duration CYCLE = Duration.ofSeconds(2);

  void startAt(MemberHost member, List<String> services) {
    Machine machine = member.machine();
    List<String> polled = services.stream().filter(name -> !name.matches("db-.*-2")).toList();
    List<String> followed = services.stream().filter(name -> !name.matches("db-.*-1")).toList();
    poll(observer(machine, Api.DNS), new LocalDns(machine), polled);
    if (member.daemon() instanceof EmbeddedDaemon embedded) {
      poll(observer(machine, Api.JAVA), embedded, polled);
      poll(observer(machine, Api.WATCH), embedded::watched, followed);
    } else {
      poll(observer(machine, Api.HTTP), member.daemon(), polled);
      block(machine, (AgentDaemon) member.daemon(), followed);
    }
  }

  private static Observer observer(Machine machine, Api api) {
    return new Observer(machine.name(), machine.datacenter(), api);
  }

  private void block(Machine machine, AgentDaemon agent, List<String> services) {
    Observer observer = observer(machine, Api.BLOCKING);
    BlockingClient client = new BlockingClient(agent);
    for (String service : services) {
      client.follow(
          service,
          subscribers,
          reply -> {
            // Ignore replies once the run is over, because shutdown aborts pending queries.
            if (!threads.isCancelled()) {
              query(observer, asked -> reply, service);
            }
          });
    }
    poll(observer, client, services);
  }

  /** Starts a thread that polls the services in round-robin order. */
  void poll(Observer observer, Lookup lookup, List<String> services) {
    recorder.add(new Watching(recorder.nowMillis(), observer, services));
    Iterator<String> next =
        Stream.iterate(0, i -> (i + 1) % services.size()).map(services::get).iterator();
    threads.repeat(
        observer.toString(),
        CYCLE.dividedBy(services.size()),
        () -> query(observer, lookup, next.next()));
  }

  private void query(Observer observer, Lookup lookup, String service) {
    long startMillis = recorder.nowMillis();
    Reply reply;
    try {
      reply = lookup.find(service);
    } catch (IOException e) {
      reply = Reply.none(e.toString());
    }
    recorder.add(new Answered(startMillis, recorder.nowMillis(), observer, service, reply));
  }
}
