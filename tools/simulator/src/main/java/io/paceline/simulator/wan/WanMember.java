package io.paceline.simulator.wan;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.common.memory.HeapBudget;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.simulator.SeededRandom;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.LanPool;
import io.paceline.wan.engine.WanEngine;
import io.paceline.wan.engine.WanMemory;
import io.paceline.wan.engine.WanOutbox;
import io.paceline.wan.engine.WanStatus;
import io.paceline.wan.engine.WanStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Drives one member's WAN engine, as a production node would over real sockets. */
@SuppressWarnings("ReferenceEquality") // engines return the same object if nothing changed
final class WanMember implements WanOutbox {
  final Site site;
  final String name;
  final String host;

  /** The WAN configuration to use the next time this member starts. */
  WanConfig config = WanConfig.builder().build();

  /**
   * The contents of the data directory. Tests clear this to simulate a member with no data
   * directory.
   */
  List<String> stored = List.of();

  boolean hostAnswers = true;
  long bytesSent;
  long bytesReceived;
  long wakeUps;

  private final Federation federation;
  private final LongSupplier clockNanos;

  private @Nullable WanEngine engine;
  private @Nullable List<Member> members;
  private @Nullable CatalogSnapshot catalog;
  private OptionalLong armedNanos = OptionalLong.empty();

  WanMember(Federation federation, Site site, String name, String host, LongSupplier clockNanos) {
    this.federation = federation;
    this.site = site;
    this.name = name;
    this.host = host;
    this.clockNanos = clockNanos;
  }

  Map<String, String> tags() {
    Map<String, String> tags = new LinkedHashMap<>(LanPool.tags(config, WanConfig.DEFAULT_PORT));
    tags.put("dc", site.datacenter());
    return tags;
  }

  /** Passes the member list to the engine, starting the engine on the first call. */
  void onMembers(Member local, List<Member> all) {
    if (engine == null) {
      SeededRandom random = federation.random.split();
      WanMemory memory = WanMemory.restore(stored, federation.simulation.now().toMillis(), random);
      engine =
          new WanEngine(
              clockNanos.getAsLong(),
              config,
              new LanPool(local, all),
              memory,
              random,
              this,
              new HeapBudget());
      Map<String, Boolean> imports = new LinkedHashMap<>();
      config.imports().forEach(service -> imports.put(service, true));
      input((started, now) -> started.onImports(now, imports));
      input((started, now) -> started.onJoined(now, true));
    } else if (all != members) {
      input((running, now) -> running.onMembers(now, local, all));
    }
    members = all;
  }

  void onCatalog(CatalogSnapshot snapshot) {
    if (snapshot != catalog && config.isCandidate()) {
      catalog = snapshot;
      input((running, now) -> running.onCatalog(now, snapshot));
    }
  }

  void stop() {
    engine = null;
    catalog = null;
    armedNanos = OptionalLong.empty();
  }

  /** Delivers an input to the engine, or drops it if the member is down. */
  void input(ObjLongConsumer<WanEngine> input) {
    WanEngine running = engine;
    if (running == null) {
      return;
    }
    List<RemoteDatacenter> before = running.datacenters();
    input.accept(running, clockNanos.getAsLong());
    arm(running.nextDeadline());
    if (running.datacenters() != before) {
      federation.onImportsChanged(this, before);
    }
  }

  /**
   * Schedules the engine's timer. If the local clock is slow, the timer fires early and is
   * rescheduled.
   */
  private void arm(long deadlineNanos) {
    OptionalLong deadline = OptionalLong.of(deadlineNanos);
    if (deadlineNanos != DeadlineQueue.NONE && !deadline.equals(armedNanos)) {
      armedNanos = deadline;
      long delayNanos = Math.max(0, deadlineNanos - clockNanos.getAsLong()) + 10_000;
      federation.simulation.schedule(
          Duration.ofNanos(delayNanos),
          () -> {
            if (deadline.equals(armedNanos)) {
              armedNanos = OptionalLong.empty();
              wakeUps++;
              input(WanEngine::onDeadline);
            }
          });
    }
  }

  boolean isRunning() {
    return engine != null;
  }

  WanStatus status() {
    return requireNonNull(engine).status(clockNanos.getAsLong());
  }

  List<RemoteDatacenter> datacenters() {
    return engine == null ? List.of() : engine.datacenters();
  }

  Optional<RemoteDatacenter> view(Site remote) {
    return datacenters().stream()
        .filter(each -> each.name().equals(remote.datacenter()))
        .findFirst();
  }

  @Override
  public WanStream connect(HostAndPort address, boolean inPool) {
    return federation.network.connect(this, address, inPool);
  }

  @Override
  public void store(List<String> lines) {
    stored = lines;
  }

  @Override
  public void info(String text) {
    federation.simulation.note(name + ": " + text);
  }

  @Override
  public void warn(String text) {
    info(text);
  }

  @Override
  public String toString() {
    return name;
  }
}
