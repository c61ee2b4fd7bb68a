package io.paceline.gossip.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.message.Coordinate;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.UserMessage;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.serf.KeyManager;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.swim.CloseReason;
import io.paceline.gossip.swim.MessageSizer;
import io.paceline.gossip.swim.StreamId;
import io.paceline.gossip.swim.SuspicionRecord;
import io.paceline.gossip.swim.SwimProtocol;
import io.paceline.gossip.wire.SerfCodec;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The production engine: SWIM beneath, the Serf layer and the service catalog above it. It decides
 * nothing itself; it hands each input to the layer that it belongs to. What SWIM tells the layers
 * above goes through {@link Layers}.
 */
public final class LayeredEngine implements GossipEngine {
  private final EngineConfig config;
  private final RandomGenerator random;
  private final Outbox out;
  private final PingFilter pingFilter;
  private final SwimProtocol swim;
  private final SerfProtocol serf;
  private final CatalogProtocol catalog;
  private final SeedJoiner seeds;
  private final Rejoiner rejoiner;
  private final EngineCounters tally = new EngineCounters();

  /**
   * @param random the engine's only source of randomness
   * @param keys null if nothing is encrypted
   */
  public LayeredEngine(
      EngineConfig config,
      MessageSizer sizer,
      RandomGenerator random,
      @Nullable KeyManager keys,
      Outbox out) {
    this.config = config;
    this.random = random;
    this.out = out;
    this.pingFilter = new PingFilter(out);
    TransportWarnings warnings = new TransportWarnings(out);
    Layers layers = new Layers(tally, warnings);
    swim =
        new SwimProtocol(
            config.name(),
            config.address(),
            config.swim(),
            random,
            sizer,
            out,
            layers,
            new JoinPolicyAdmission(config.joinPolicy(), config.authenticated()));
    serf =
        new SerfProtocol(
            config.name(),
            swim,
            config.swim(),
            config.serf(),
            sizer,
            random,
            keys,
            new Announcer(out, tally));
    catalog =
        new CatalogProtocol(
            config.name(),
            config.catalog(),
            swim.timers(),
            random,
            new CatalogSender(swim, out, warnings));
    seeds = new SeedJoiner(serf, swim, random, out);
    rejoiner = new Rejoiner(serf, swim, random);
    layers.connect(serf, catalog, seeds);
  }

  // ---- inputs ----

  /** Any layer may queue a broadcast during any input, so all inputs end in the same way. */
  private void input(long nowNanos, Runnable transition) {
    transition.run();
    swim.afterInput(nowNanos);
  }

  @Override
  public void start(long nowNanos) {
    catalog.start(nowNanos, config.lastEpoch(), random.nextLong());
    PreloadedMembers preloaded = config.preloaded();
    if (preloaded != null) {
      swim.preload(preloaded.swim());
      serf.preload(preloaded.serf());
      catalog.preload(nowNanos, preloaded.catalog());
    }
    serf.start(nowNanos);
    input(nowNanos, () -> swim.start(nowNanos, meta(config.tags())));
  }

  /**
   * Adds the catalog's tag to the user's tags, so that peers know this node supports the catalog.
   */
  public static Bytes meta(Map<String, String> tags) {
    Map<String, String> all = new LinkedHashMap<>(tags);
    all.put(CatalogProtocol.TAG, Integer.toString(CatalogProtocol.VERSION));
    return SerfCodec.encodeTags(all);
  }

  @Override
  public void onPacket(long nowNanos, PeerAddress from, List<Message> parts) {
    input(nowNanos, () -> onMessages(nowNanos, from, pingFilter.accepted(from, parts)));
  }

  private void onMessages(long nowNanos, PeerAddress from, List<Message> messages) {
    for (Message message : messages) {
      if (message instanceof UserMessage user) {
        onUserMessage(nowNanos, from, user.body());
      } else {
        swim.onMessage(nowNanos, from, message);
      }
    }
  }

  private void onUserMessage(long nowNanos, @Nullable PeerAddress from, Bytes body) {
    if (!body.isEmpty() && body.at(0) == CatalogProtocol.FIRST_BYTE) {
      catalog.onMessage(nowNanos, from, body);
    } else {
      serf.onUserMessage(nowNanos, body);
    }
  }

  @Override
  public void onStream(long nowNanos, StreamId stream, Message message) {
    input(
        nowNanos,
        () -> {
          swim.onStream(nowNanos, stream, message);
          if (message instanceof UserMessage user && !stream.outgoing()) {
            onUserMessage(nowNanos, null, user.body());
          }
        });
  }

  @Override
  public void onStreamClosed(long nowNanos, StreamId stream, CloseReason reason) {
    input(nowNanos, () -> swim.onStreamClosed(nowNanos, stream, reason));
  }

  @Override
  public void onSendFailed(long nowNanos, PeerAddress to) {
    input(nowNanos, () -> swim.onSendFailed(nowNanos, to));
  }

  @Override
  public void onResolved(long nowNanos, String seed, List<PeerAddress> addresses) {
    input(nowNanos, () -> seeds.onResolved(nowNanos, seed, addresses));
  }

  @Override
  public void onDeadline(long nowNanos) {
    swim.onDeadline(nowNanos);
  }

  @Override
  public long nextDeadline() {
    return swim.nextDeadline();
  }

  // ---- commands ----

  @Override
  public void onCommand(long nowNanos, Command command) {
    input(nowNanos, () -> execute(nowNanos, command));
    swim.onDeadline(nowNanos); // its broadcasts leave in the same batch
  }

  private void execute(long nowNanos, Command command) {
    if (command instanceof Command.Join join) {
      seeds.join(nowNanos, join.seeds());
    } else if (command instanceof Command.Rejoin rejoin) {
      rejoiner.rejoin(nowNanos, rejoin.peers());
    } else if (command instanceof Command.Leave) {
      serf.leave(nowNanos);
    } else if (command instanceof Command.SetTags set) {
      swim.updateMeta(nowNanos, meta(set.tags()));
    } else if (command instanceof Command.Advertise advertise) {
      swim.moveTo(nowNanos, advertise.address());
    } else if (command instanceof Command.Register register) {
      catalog.register(nowNanos, register.instance());
    } else if (command instanceof Command.Deregister deregister) {
      catalog.deregister(nowNanos, deregister.id());
    } else if (command instanceof Command.Reserve reserve) {
      catalog.reserve(reserve.registered(), reserve.deregistered());
    } else if (command instanceof Command.PublishReserved publish) {
      catalog.publishReserved(nowNanos, publish.latest());
    } else if (command instanceof Command.Release) {
      catalog.release();
    } else {
      onSerfCommand(nowNanos, command);
    }
  }

  private void onSerfCommand(long nowNanos, Command command) {
    if (command instanceof Command.FireEvent fire) {
      serf.fireEvent(nowNanos, fire.name(), fire.payload(), fire.coalesce());
    } else if (command instanceof Command.Ask ask) {
      serf.ask(nowNanos, ask.token(), ask.request());
      tally.onQueryAsked();
    } else if (command instanceof Command.Respond respond) {
      if (!serf.respond(nowNanos, respond.query(), respond.payload())) {
        throw new IllegalStateException("the query was already answered or has timed out");
      }
    } else if (command instanceof Command.OperateKeys operate) {
      long token = operate.token();
      serf.operateKeys(
          nowNanos,
          operate.operation(),
          operate.key(),
          report -> out.event(new EngineEvent.KeysOperated(token, report)));
    } else if (command instanceof Command.ForceLeave force) {
      serf.forceLeave(nowNanos, force.name(), force.prune());
    } else {
      throw new IllegalStateException("no layer for " + command);
    }
  }

  // ---- accessors ----

  @Override
  public List<Member> members() {
    return serf.members();
  }

  @Override
  public Member localMember() {
    return serf.localMember();
  }

  @Override
  public CatalogSnapshot catalog() {
    return catalog.snapshot();
  }

  @Override
  public List<SuspicionRecord> suspicionHistory(String member) {
    return swim.suspicionHistory(member);
  }

  @Override
  public EngineMetrics metrics() {
    Map<String, Integer> queued = new LinkedHashMap<>();
    queued.put("membership", swim.queued());
    queued.putAll(serf.queued());
    return new EngineMetrics(
        swim.counters().snapshot(),
        serf.drops().snapshot(),
        catalog.counters().snapshot(),
        queued,
        swim.healthScore(),
        tally.metrics());
  }

  @Override
  public Map<String, Coordinate> coordinates() {
    return serf.coordinates();
  }

  @Override
  public Set<String> membersWithCoordinate() {
    return serf.membersWithCoordinate();
  }

  @Override
  public Optional<Duration> rtt(String a, String b) {
    return serf.rtt(a, b);
  }
}
