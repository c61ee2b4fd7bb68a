package io.paceline.gossip.swim;

import io.paceline.gossip.message.Ack;
import io.paceline.gossip.message.Alive;
import io.paceline.gossip.message.Dead;
import io.paceline.gossip.message.ErrorMessage;
import io.paceline.gossip.message.IndirectPing;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Nack;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.Ping;
import io.paceline.gossip.message.PushPull;
import io.paceline.gossip.message.PushPullNode;
import io.paceline.gossip.message.Suspect;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.UserMessage;
import io.paceline.gossip.message.Versions;
import io.paceline.service.Bytes;
import io.paceline.service.Transport;
import java.util.Collection;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The SWIM engine: membership and failure detection as memberlist speaks them, with Lifeguard. It
 * has no clock, socket, thread or randomness of its own: each input carries the time, what follows
 * goes to a {@link SwimOutbox}, and the layer above is a {@link SwimDelegate}. One thread owns it.
 *
 * <p>Where to read on:
 *
 * <ul>
 *   <li>{@link Membership}: what alive, suspect and dead messages do, {@link LocalMember}: what
 *       they do to ourselves;
 *   <li>{@link ProbeCycle}: how a failure is noticed, {@link Suspicion}: how long it is doubted;
 *   <li>{@link Dissemination} and {@link BroadcastQueue}: how news spread;
 *   <li>{@link PushPullExchange}: how whole states are exchanged;
 *   <li>{@link IndirectPings}: probing for others;
 *   <li>{@link PeerPaths}: whether UDP or TCP is blocked, {@link DetourOutbox}: what is done then;
 *   <li>{@link UnverifiedMembers}: who may come in, {@link NameConflicts}: names at two addresses;
 *   <li>{@link UnheardMembers} and {@link MassJoins}: what to do when news passed us by.
 * </ul>
 *
 * <p>Sources: Das, Gupta, Motivala, "SWIM", DSN 2002; Dadgar, Phillips, Currey, "Lifeguard", DSN-W
 * 2018; memberlist for everything that both leave open.
 */
public final class SwimProtocol {
  private final SwimCore core;
  private final Dissemination gossip;
  private final LocalMember local;
  private final Membership membership;
  private final ProbeCycle probes;
  private final IndirectPings indirectPings;
  private final AddressChallenges challenges;
  private final AddressChallenges formerMembers;
  private final PushPullExchange pushPulls;
  private final UnheardMembers unheard;
  private final MassJoins massJoins;
  private final UnreachableAddress unreachable;
  private final Streams streams;
  private final DetourOutbox detour;
  private final PeerPaths paths;

  public SwimProtocol(
      String localName,
      PeerAddress localAddress,
      SwimConfig config,
      RandomGenerator random,
      MessageSizer sizer,
      SwimOutbox out,
      SwimDelegate delegate,
      AdmissionPolicy admission) {
    if (!SwimLimits.isName(localName)) {
      throw new IllegalArgumentException(
          "node names have 1 to 255 bytes and no control characters: \"" + localName + "\"");
    }
    MemberTable table = new MemberTable(random);
    streams = new Streams(out);
    detour = new DetourOutbox(out, streams);
    core =
        new SwimCore(
            localName,
            Versions.SERF,
            config,
            random,
            sizer,
            detour,
            delegate,
            admission,
            new DeadlineQueue(),
            table,
            new LocalHealth(config.probe().healthMultiplierMax()),
            new SwimCounters(),
            new AccusationLog(table::isUp));
    gossip = new Dissemination(core);
    SeqNos seqNos = new SeqNos();
    paths = new PeerPaths(core, streams, seqNos, detour);
    challenges = new AddressChallenges(core, seqNos, streams);
    formerMembers = new AddressChallenges(core, seqNos, streams);
    local = new LocalMember(core, gossip, localAddress);
    EarlyProbes early = new EarlyProbes(core);
    LocalNameConflict localNameConflict =
        new LocalNameConflict(core, local, challenges, this::inspect);
    membership =
        new Membership(
            core, local, localNameConflict, gossip, challenges, streams, early, this::onJoined);
    probes = new ProbeCycle(core, local, membership, gossip, streams, seqNos, early, paths);
    indirectPings = new IndirectPings(core, gossip, seqNos);
    pushPulls = new PushPullExchange(core, local, membership, streams, detour, paths);
    unheard = new UnheardMembers(core, pushPulls::openToRandom);
    massJoins = new MassJoins(core, pushPulls::openToRandom);
    unreachable = new UnreachableAddress(core);
  }

  private void onJoined(long nowNanos) {
    massJoins.onJoined(nowNanos);
  }

  /** After every input: sends what has come up, or arms the timer that does. */
  private void arm(long nowNanos) {
    gossip.arm(nowNanos);
    pushPulls.arm(nowNanos);
  }

  // ---- inputs ----

  /**
   * Begins: the local member becomes alive with incarnation 1.
   *
   * @param meta its encoded tags
   */
  public void start(long nowNanos, Bytes meta) {
    requireMeta(meta);
    gossip.start(nowNanos);
    local.start(nowNanos, meta);
    probes.start(nowNanos);
    pushPulls.start(nowNanos);
    arm(nowNanos);
  }

  /**
   * Takes members for what everybody knows: without asking them, and without passing them on. A
   * large simulated cluster begins so; heard of one by one they would be n² facts to spread.
   */
  public void preload(long nowNanos, List<SwimMember> members) {
    members.forEach(member -> membership.preload(nowNanos, member));
  }

  /** One message of a packet; {@code from} is where the datagram came from. */
  public void onMessage(long nowNanos, PeerAddress from, Message message) {
    switch (message.type()) {
      case PING -> onPing(nowNanos, from, (Ping) message);
      case INDIRECT_PING -> onIndirectPing(nowNanos, from, (IndirectPing) message);
      case ACK -> onAck(nowNanos, from, (Ack) message);
      case NACK -> probes.onNack(((Nack) message).seqNo());
      case ALIVE -> membership.onAlive(nowNanos, (Alive) message);
      case SUSPECT -> membership.onSuspect(nowNanos, from, (Suspect) message);
      case DEAD -> membership.onDead(nowNanos, from, (Dead) message);
      case USER -> core.delegate().onUserMessage(nowNanos, from, ((UserMessage) message).body());
      case PUSH_PULL, ERROR -> {} // streams only: noise in a packet
    }
    arm(nowNanos);
  }

  /**
   * A stranger gets a bare ack: what costs it 50 bytes shall not cost us 1,400, nor use up what
   * members should hear. That a member is named as the source proves nothing, so news only go to
   * one whose datagram it was.
   */
  private void onPing(long nowNanos, PeerAddress from, Ping ping) {
    if (!isForUs(ping)) {
      return;
    }
    PeerAddress to = replyAddress(from, ping.source());
    boolean isItself = to.equals(from);
    SwimMember member = isItself ? core.table().heardFrom(to) : core.table().at(to);
    Bytes payload = member == null ? Bytes.EMPTY : core.delegate().ackPayload();
    Ack ack =
        new Ack(ping.seqNo(), payload, seenElsewhere(from, ping), uptimeMillis(nowNanos, ping));
    if (member != null && isItself && isSentBy(member, ping)) {
      gossip.sendWithBroadcasts(nowNanos, member, ack);
    } else {
      core.out().packet(to, List.of(ack), false);
    }
    if (!isItself) { // it may not be reachable at the address that it advertises
      core.out().packet(from, List.of(withoutPayload(ack)), false);
    }
    // Most pings come from who is known to be up: that costs no look-up by name.
    if (member == null || member.state().isDown() || !member.name().equals(ping.sourceNode())) {
      unheard.onPing(nowNanos, from, ping);
    }
  }

  /** Whether the ping names the member that we know at its address; old versions name none. */
  private static boolean isSentBy(SwimMember member, Ping ping) {
    return ping.sourceNode().isEmpty()
        ? member.state() == SwimState.ALIVE
        : member.state().isUp() && member.name().equals(ping.sourceNode());
  }

  private boolean isForUs(Ping ping) {
    return (ping.node().isEmpty() || core.isLocal(ping.node()))
        && (ping.target() == null || ping.target().equals(core.localAddress()));
  }

  /**
   * Where a ping came from, if its sender advertises another IP address and is no alive member
   * here; else null. A host with both families sends from an address of the receiver's family.
   */
  private @Nullable PeerAddress seenElsewhere(PeerAddress from, Ping ping) {
    PeerAddress source = ping.source();
    if (source == null
        || source.ip().equals(from.ip())
        || source.ip().getAddress().length != from.ip().getAddress().length) {
      return null;
    }
    SwimMember sender = core.table().get(ping.sourceNode());
    return sender != null && sender.state().isUp() ? null : from;
  }

  private long uptimeMillis(long nowNanos, Ping ping) {
    return ping.target() == null ? 0 : local.uptimeMillis(nowNanos);
  }

  private static Ack withoutPayload(Ack ack) {
    return new Ack(ack.seqNo(), Bytes.EMPTY, ack.seen(), ack.uptimeMillis());
  }

  private void onIndirectPing(long nowNanos, PeerAddress from, IndirectPing request) {
    indirectPings.onIndirectPing(nowNanos, from, replyAddress(from, request.source()), request);
  }

  /**
   * Where an answer goes: to the source that the message names, if that is a member's address. To
   * anybody else only the datagram's own sender, so that nobody can have us send to a third party.
   */
  private PeerAddress replyAddress(PeerAddress from, @Nullable PeerAddress source) {
    if (source == null || source.equals(from) || core.table().at(source) == null) {
      return from;
    }
    return source;
  }

  private void onAck(long nowNanos, PeerAddress from, Ack ack) {
    if (probes.onAck(nowNanos, from, ack)) {
      unreachable.onAck(nowNanos, ack);
    } else if (!paths.onAck(nowNanos, ack)
        && !challenges.onAck(nowNanos, ack)
        && !formerMembers.onAck(nowNanos, ack)
        && !membership.unverified().onAck(nowNanos, ack)) {
      indirectPings.onAck(nowNanos, ack);
    }
  }

  /** One message of a stream, opened by us or by a peer. */
  public void onStream(long nowNanos, StreamId stream, Message message) {
    switch (message.type()) {
      case PUSH_PULL -> pushPulls.onPushPull(nowNanos, stream, (PushPull) message);
      case PING -> onTcpPing(nowNanos, stream, (Ping) message);
      case ACK -> onTcpAck(nowNanos, stream, (Ack) message);
      case USER -> onUserStream(nowNanos, stream, ((UserMessage) message).body());
      case ERROR -> onStreamFailed(nowNanos, stream, ((ErrorMessage) message).error());
      case INDIRECT_PING, SUSPECT, ALIVE, DEAD, NACK -> streams.close(stream); // packets only
    }
    arm(nowNanos);
  }

  private void onTcpPing(long nowNanos, StreamId stream, Ping ping) {
    if (!stream.outgoing() && isForUs(ping)) {
      core.out()
          .reply(stream, new Ack(ping.seqNo(), Bytes.EMPTY, null, uptimeMillis(nowNanos, ping)));
      SwimMember sender = core.table().get(ping.sourceNode());
      if (sender != null && !core.isLocal(sender.name())) { // it got no ack over UDP
        paths.check(nowNanos, sender.address());
      }
    } else {
      streams.close(stream);
    }
  }

  private void onTcpAck(long nowNanos, StreamId stream, Ack ack) {
    if (!probes.onTcpAck(stream, ack)
        && !paths.onTcpAck(nowNanos, stream, ack)
        && !challenges.onTcpAck(nowNanos, stream, ack)
        && !formerMembers.onTcpAck(nowNanos, stream, ack)
        && !membership.unverified().onTcpAck(nowNanos, stream, ack)) {
      streams.close(stream);
    }
  }

  private void onUserStream(long nowNanos, StreamId stream, Bytes body) {
    streams.close(stream);
    if (!stream.outgoing()) {
      core.delegate().onUserMessage(nowNanos, null, body);
    }
  }

  private void onStreamFailed(long nowNanos, StreamId stream, String error) {
    streams.close(stream);
    membership.unverified().onStreamClosed(stream);
    pushPulls.onFailed(nowNanos, stream, "peer says: " + error);
  }

  /** A stream ended that the engine did not close. */
  public void onStreamClosed(long nowNanos, StreamId stream, CloseReason reason) {
    paths.onStreamClosed(nowNanos, stream);
    PeerAddress peer = streams.ended(stream);
    if (peer != null && reason.isConnectionFailure()) {
      paths.check(nowNanos, peer);
    }
    membership.unverified().onStreamClosed(stream);
    pushPulls.onFailed(nowNanos, stream, reason.text());
    arm(nowNanos);
  }

  /** A datagram could not be sent. */
  public void onSendFailed(long nowNanos, PeerAddress to) {
    probes.onSendFailed(nowNanos, to);
    arm(nowNanos);
  }

  /** Runs what is due. Late is safe, early does nothing. */
  public void onDeadline(long nowNanos) {
    doubtOurselvesAfterStall(nowNanos);
    core.timers().run(nowNanos);
    arm(nowNanos);
    core.timers().run(nowNanos); // what has just come up may leave at once
  }

  /**
   * A timer that is late by as long as a probe may take means that this process did not run:
   * garbage collection, or a stopped machine. Then we doubt ourselves before we accuse others.
   * Lifeguard learns of it only from missing nacks; a runtime that sees its own pauses can know at
   * once.
   */
  private void doubtOurselvesAfterStall(long nowNanos) {
    long due = core.timers().next();
    if (due != DeadlineQueue.NONE && nowNanos - due >= core.config().probe().timeout().toNanos()) {
      core.health().apply(1);
      core.counters().increment(SwimCounter.STALLS);
    }
  }

  /** When {@link #onDeadline} is wanted, {@link DeadlineQueue#NONE} if never. */
  public long nextDeadline() {
    return core.timers().next();
  }

  // ---- what the layer above wants ----

  /** Exchanges whole states with a peer; {@link SwimDelegate#onPushPullDone} tells the outcome. */
  public void pushPull(long nowNanos, PeerAddress peer, boolean join) {
    pushPulls.open(nowNanos, peer, join);
  }

  /**
   * Pings a former member by its name at its last address, over UDP and TCP. The ping names no
   * other member, and another process that has the address by now does not ack it.
   *
   * @return false if nothing was done, because another ping of that name is under way
   */
  public boolean pingFormer(long nowNanos, String name, PeerAddress address, PingOutcome outcome) {
    long timeoutNanos = core.config().probe().interval().toNanos();
    return formerMembers.begin(
        nowNanos,
        name,
        address,
        true,
        timeoutNanos,
        (now, ack) -> outcome.accept(now, ack != null));
  }

  /**
   * Asks a process which members it knows, without telling it of any: an exchange of states in
   * which ours is empty, and that of the process is not merged.
   *
   * @param shown gets the members and the time; none if the process did not answer
   */
  public void inspect(PeerAddress address, ObjLongConsumer<List<PushPullNode>> shown) {
    pushPulls.inspect(address, shown);
  }

  /**
   * Replaces the local member's encoded tags and tells everybody.
   *
   * @throws IllegalArgumentException if they are too long; nothing has changed then
   */
  public void updateMeta(long nowNanos, Bytes meta) {
    requireMeta(meta);
    local.updateMeta(nowNanos, meta);
    arm(nowNanos);
  }

  /** Advertises another address of the local member from now on. */
  public void moveTo(long nowNanos, PeerAddress address) {
    local.moveTo(nowNanos, address);
    gossip.arm(nowNanos);
  }

  /** Tells everybody that the local member leaves; it goes on answering probes. Idempotent. */
  public void leave(long nowNanos) {
    local.leave(nowNanos);
    arm(nowNanos);
  }

  /** Whether {@link #leave} was called. */
  public boolean isLeaving() {
    return local.isLeaving();
  }

  /** Whether the leave was sent as often as it should, or nobody is there to hear it. */
  public boolean isLeaveSpread() {
    return local.isLeaveSpread();
  }

  /** Whether streams to a peer are blocked, so that only datagrams reach it. */
  public boolean isTcpBlocked(PeerAddress peer) {
    return detour.isBlocked(peer, Transport.TCP);
  }

  /**
   * Sends one message of the layer above as a datagram, best effort; over TCP if UDP is blocked.
   */
  public void sendUser(PeerAddress to, Bytes body) {
    core.out().packet(to, List.of(new UserMessage(body)), false);
  }

  /** Sends one message of the layer above over a stream; there is no answer. */
  public void sendUserReliable(PeerAddress to, Bytes body) {
    streams.open(to, new UserMessage(body));
  }

  /** The local member, as peers are told. */
  public SwimMember local() {
    return local.member();
  }

  public @Nullable SwimMember member(String name) {
    return core.table().get(name);
  }

  /** The member that listens at an address, if one is known. */
  public @Nullable SwimMember memberAt(PeerAddress address) {
    return core.table().at(address);
  }

  /** All known members in any state, the local one included, in a stable order. */
  public Collection<SwimMember> members() {
    return core.table().all();
  }

  /** How many members are known, in any state. */
  public int size() {
    return core.table().size();
  }

  /** How many names are being asked whether they exist; see {@link UnverifiedMembers}. */
  public int unverified() {
    return membership.unverified().size();
  }

  /** How much news of members waits to be sent. */
  public int queued() {
    return gossip.queued();
  }

  /** Our own doubt in ourselves: 0 is healthy. */
  public int healthScore() {
    return core.health().score();
  }

  /** What was said against a member and what came of it, oldest first. */
  public List<Accusation> accusations(String member) {
    return core.accusations().of(member);
  }

  public long count(SwimCounter counter) {
    return core.counters().count(counter);
  }

  /** Timers on the engine's own queue, for the layer above. */
  public DeadlineQueue timers() {
    return core.timers();
  }

  private static void requireMeta(Bytes meta) {
    if (meta.size() > SwimLimits.META_BYTES_MAX) {
      throw new IllegalArgumentException(
          "encoded tags take "
              + meta.size()
              + " bytes, at most "
              + SwimLimits.META_BYTES_MAX
              + " are allowed");
    }
  }
}
