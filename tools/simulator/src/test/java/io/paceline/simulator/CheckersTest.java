package io.paceline.simulator;

import static io.paceline.gossip.cluster.MemberStatus.ALIVE;
import static io.paceline.gossip.cluster.MemberStatus.FAILED;
import static io.paceline.gossip.cluster.MemberStatus.LEFT;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.check.BroadcastsStop;
import io.paceline.simulator.check.DeathNeedsSuspicion;
import io.paceline.simulator.check.EventsMatchMembers;
import io.paceline.simulator.check.IncarnationsNeverDecrease;
import io.paceline.simulator.check.NoFalseFailures;
import io.paceline.simulator.check.PacketsFit;
import io.paceline.simulator.check.ServicesNeverRegress;
import io.paceline.simulator.check.TrafficIsBounded;
import io.paceline.simulator.check.UserEventsArriveOnce;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * Verifies that each checker detects the violation it is designed for and raises no false alarms.
 */
class CheckersTest {
  private final FakeWorld world = new FakeWorld(NetworkOptions.calm());

  /** Tracks the builder of each snapshot, so that the node's next snapshot can reuse it. */
  private final IdentityHashMap<CatalogSnapshot, SnapshotBuilder> builders =
      new IdentityHashMap<>();

  @Test
  void a_view_that_goes_back_to_an_older_incarnation_is_detected() {
    watch(IncarnationsNeverDecrease::new);
    incarnationOfB(3);
    log(SerfMemberEvent.Joined.of(b(ALIVE, false, 3)));
    broken(() -> log(SerfMemberEvent.Updated.of(b(ALIVE, false, 2))), "back from incarnation 3");
  }

  @Test
  void an_incarnation_that_its_owner_never_had_is_detected() {
    watch(IncarnationsNeverDecrease::new);
    incarnationOfB(3);
    broken(() -> log(SerfMemberEvent.Joined.of(b(ALIVE, false, 4))), "whose highest was 3");
  }

  @Test
  void a_purged_member_may_start_over() {
    watch(IncarnationsNeverDecrease::new);
    incarnationOfB(3);
    log(SerfMemberEvent.Joined.of(b(ALIVE, false, 3)));
    log(SerfMemberEvent.Failed.of(b(FAILED, false, 3)));
    world.simulation.run(Duration.ofSeconds(31));
    fine(() -> log(SerfMemberEvent.Joined.of(b(ALIVE, false, 1))));
  }

  @Test
  void a_death_without_a_suspicion_is_detected() {
    watch(DeathNeedsSuspicion::new);
    log(SerfMemberEvent.Joined.of(b(ALIVE, false, 1)));
    broken(() -> log(SerfMemberEvent.Failed.of(b(FAILED, false, 1))), "had not suspected it");
  }

  @Test
  void a_death_after_too_short_a_suspicion_is_detected() {
    watch(DeathNeedsSuspicion::new);
    log(SerfMemberEvent.SuspicionChanged.of(b(ALIVE, true, 1)));
    // The LAN profile's minimum suspicion timeout is 4 s.
    world.simulation.run(Duration.ofMillis(3_999));
    broken(() -> log(SerfMemberEvent.Failed.of(b(FAILED, false, 1))), "at least 4000 ms");
  }

  @Test
  void a_death_after_a_full_suspicion_timeout_is_valid_and_peers_may_accept_it() {
    watch(DeathNeedsSuspicion::new);
    world.up("c");
    log(SerfMemberEvent.SuspicionChanged.of(b(ALIVE, true, 1)));
    world.simulation.run(Duration.ofSeconds(4));
    fine(() -> log(SerfMemberEvent.Failed.of(b(FAILED, false, 1))));
    fine(() -> log("c", SerfMemberEvent.Failed.of(b(FAILED, false, 1))));
  }

  @Test
  void a_suspicion_of_an_older_incarnation_does_not_count() {
    watch(DeathNeedsSuspicion::new);
    log(SerfMemberEvent.SuspicionChanged.of(b(ALIVE, true, 1)));
    world.simulation.run(Duration.ofSeconds(5));
    broken(() -> log(SerfMemberEvent.Failed.of(b(FAILED, false, 2))), "had not suspected it");
  }

  @Test
  void an_unrequested_leave_is_detected() {
    watch(DeathNeedsSuspicion::new);
    broken(() -> log(SerfMemberEvent.Left.of(b(LEFT, false, 1))), "which it did not");
    // As a side effect, act() sends b a Leave command.
    world.act("b", out -> {});
    fine(() -> log(SerfMemberEvent.Left.of(b(LEFT, false, 1))));
  }

  @Test
  void a_suspicion_in_a_run_without_faults_is_detected() {
    watch(NoFalseFailures::new);
    broken(() -> log(SerfMemberEvent.SuspicionChanged.of(b(ALIVE, true, 1))), "without a fault");
  }

  @Test
  void a_broadcast_that_is_sent_too_often_is_detected() {
    watch(BroadcastsStop::new);
    Dead broadcast = new Dead(1, "b", "a");
    // In a two-member cluster, the LAN profile allows 4 transmissions to live members and 4 more to
    // dead ones.
    sendTimes(8, broadcast);
    // An equal but distinct object counts as a separate broadcast.
    fine(() -> send(new Dead(1, "b", "a")));
    broken(() -> send(broadcast), "for the 9th time");
  }

  @Test
  void a_returned_broadcast_may_be_sent_again_after_its_member_changed_state() {
    watch(BroadcastsStop::new);
    Dead broadcast =
        // The simulator passes messages by reference, so a peer can gossip this same object back to
        // us.
        new Dead(1, "b", "a");
    sendTimes(8, broadcast);
    log(SerfMemberEvent.Joined.of(b(ALIVE, false, 1)));
    fine(() -> sendTimes(7, broadcast));
    fine(
        () ->
            world.act(
                "a",
                out -> {
                  out.packet(
                      world.simulation.node("b").address(), List.of(broadcast, broadcast), false);
                  out.event(
                      new EngineEvent.Membership(SerfMemberEvent.Failed.of(b(FAILED, false, 1))));
                }));
    log(SerfMemberEvent.Joined.of(b(ALIVE, false, 1)));
    fine(() -> sendTimes(8, broadcast));
    broken(() -> send(broadcast), "for the 9th time");
  }

  @Test
  void a_packet_beyond_the_budget_is_detected() {
    watch(PacketsFit::new);
    fine(() -> send(user(1_399)));
    broken(() -> send(user(1_400)), "sends 1401 bytes");
    fine(() -> send(user(600), user(700)));
    broken(() -> send(user(600), user(793)), "sends 1401 bytes");
  }

  @Test
  void a_membership_change_without_an_event_is_detected() {
    watch(EventsMatchMembers::new);
    log(SerfMemberEvent.Joined.of(b(ALIVE, false, 1)));
    // An incarnation bump alone doesn't require an event.
    world.engine("a").members = List.of(b(ALIVE, false, 2));
    fine(() -> world.simulation.run(Duration.ofSeconds(1)));
    world.engine("a").members = List.of(b(FAILED, false, 2));
    broken(() -> world.simulation.run(Duration.ofSeconds(1)), "while its events reported");
  }

  @Test
  void an_invalid_state_transition_is_detected() {
    watch(EventsMatchMembers::new);
    log(SerfMemberEvent.Joined.of(b(ALIVE, false, 1)));
    broken(() -> log(SerfMemberEvent.Joined.of(b(ALIVE, false, 1))), "of a member that was");
    broken(() -> log(SerfMemberEvent.Reaped.of(b(ALIVE, false, 1))), "of a member that was");
  }

  @Test
  void a_registration_that_its_owner_does_not_show_is_detected() {
    watch(ServicesNeverRegress::new);
    broken(() -> register("b", web(1)), "has registered");
  }

  @Test
  void a_service_that_reverts_to_an_older_revision_is_detected() {
    watch(ServicesNeverRegress::new);
    registered("b", web(1));
    show("a", web(1));
    registered("b", web(2));
    fine(() -> show("a", web(2)));
    broken(() -> show("a", web(1)), "revision 1, after it had seen 2");
  }

  @Test
  void a_deregistered_service_that_comes_back_is_detected() {
    watch(ServicesNeverRegress::new);
    world.engine("a").members = List.of(b(ALIVE, false, 1));
    registered("b", web(1));
    show("a", web(1));
    world.engine("b").catalog = with(world.engine("b").catalog);
    world.simulation.node("b").command(new Command.Deregister("web"));
    show("a");
    broken(() -> show("a", web(1)), "revision 1, after it had seen");
  }

  @Test
  void services_that_were_hidden_while_their_owner_was_down_may_come_back() {
    watch(ServicesNeverRegress::new);
    world.engine("a").members = List.of(b(FAILED, false, 1));
    registered("b", web(1));
    show("a", web(1));
    show("a");
    fine(() -> show("a", web(1)));
  }

  @Test
  void a_service_that_was_never_registered_is_detected() {
    watch(ServicesNeverRegress::new);
    registered("b", web(1));
    broken(() -> show("a", web(7)), "shows an instance that was never registered");
  }

  @Test
  void a_duplicate_or_never_fired_user_event_is_detected() {
    watch(UserEventsArriveOnce::new);
    world.simulation.node("b").command(new Command.FireEvent(0, "deploy", Bytes.EMPTY));
    fine(() -> deliver("deploy"));
    broken(() -> deliver("deploy"), "receives an event twice");
    broken(() -> deliver("burn"), "that was never fired");
  }

  @Test
  void a_storm_of_packets_is_detected() {
    watch(TrafficIsBounded::new);
    for (int second = 0; second < 3; second++) {
      // The per-second limit is 2,000 packets plus 50 for each of the two nodes.
      sendTimes(2_100, user(1));
      world.simulation.run(Duration.ofSeconds(1));
    }
    sendTimes(2_100, user(1));
    broken(() -> send(user(1)), "more than 2100 packets");
  }

  private static ServiceInstance web(int port) {
    return InstanceBuilder.of("web").node("b").port(port).build();
  }

  private void register(String owner, ServiceInstance instance) {
    world.simulation.node(owner).command(new Command.Register(instance));
  }

  private void registered(String owner, ServiceInstance instance) {
    world.engine(owner).catalog = with(world.engine(owner).catalog, instance);
    register(owner, instance);
  }

  /** Replaces the node's view while its engine is handling an input, as the contract requires. */
  private void show(String name, ServiceInstance... instances) {
    world.engine(name).catalog = with(world.engine(name).catalog, instances);
    world.act(name, out -> {});
  }

  private CatalogSnapshot with(CatalogSnapshot before, ServiceInstance... instances) {
    NodeEntry owner = NodeEntry.builder("b", "10.0.0.2", "dc1").build();
    SnapshotBuilder builder = builders.computeIfAbsent(before, _ -> new SnapshotBuilder());
    builder.replace("web", Stream.of(instances).map(i -> ServiceEntry.of(i, owner)).toList());
    CatalogSnapshot after = builder.snapshot();
    builders.put(after, builder);
    return after;
  }

  private void deliver(String event) {
    UserEvent delivered = UserEvent.of(1, event, Bytes.EMPTY);
    world.act("a", out -> out.event(new EngineEvent.UserEventReceived(delivered)));
  }

  private void watch(Function<Simulation, Checker> checker) {
    world.simulation.watch(checker.apply(world.simulation));
    world.up("a");
    world.up("b");
  }

  private void incarnationOfB(long incarnation) {
    world.engine("b").incarnation = incarnation;
  }

  private static Member b(MemberStatus status, boolean suspect, long incarnation) {
    return FakeEngine.member("b", status, suspect, incarnation);
  }

  private void log(SerfMemberEvent event) {
    log("a", event);
  }

  private void log(String name, SerfMemberEvent event) {
    world.act(name, out -> out.event(new EngineEvent.Membership(event)));
  }

  private void send(Message... parts) {
    world.act("a", out -> out.packet(world.simulation.node("b").address(), List.of(parts), false));
  }

  private void sendTimes(int times, Message broadcast) {
    for (int i = 0; i < times; i++) {
      send(broadcast);
    }
  }

  private static UserMessage user(int bytes) {
    return new UserMessage(Bytes.wrap(new byte[bytes]));
  }

  private static void broken(ThrowingCallable act, String why) {
    assertThatThrownBy(act).isInstanceOf(InvariantViolation.class).hasMessageContaining(why);
  }

  private static void fine(ThrowingCallable act) {
    assertThatCode(act).doesNotThrowAnyException();
  }
}
