package io.paceline.gossip.engine;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.message.Message.Alive;
import io.paceline.gossip.message.PushPullNode;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.serf.Members;
import io.paceline.gossip.swim.AdmissionPolicy;
import io.paceline.gossip.wire.SerfCodec;
import io.paceline.gossip.wire.WireFormatException;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adapts the user's join policy to the engine's {@link AdmissionPolicy}. */
final class JoinPolicyAdmission implements AdmissionPolicy {
  private static final Logger LOG = LoggerFactory.getLogger(JoinPolicyAdmission.class);

  private final JoinPolicy joinPolicy;
  private final boolean authenticated;
  private boolean warned;

  JoinPolicyAdmission(JoinPolicy joinPolicy, boolean authenticated) {
    this.joinPolicy = joinPolicy;
    this.authenticated = authenticated;
  }

  @Override
  public boolean isAuthenticated() {
    return authenticated;
  }

  @Override
  public boolean admits(Alive claim) {
    return joinPolicy.allows(claim.address().ip())
        && ask(() -> joinPolicy.accept().test(member(claim)));
  }

  @Override
  public boolean admitsMerge(List<PushPullNode> members) {
    return ask(
        () -> joinPolicy.merge().test(members.stream().map(JoinPolicyAdmission::member).toList()));
  }

  private boolean ask(BooleanSupplier rule) {
    try {
      return rule.getAsBoolean();
    } catch (RuntimeException e) {
      onThrown(e);
      return false;
    }
  }

  /**
   * Logs an exception from a hook. Remote parties control how often a hook throws, so only the
   * first failure is a warning.
   */
  private void onThrown(RuntimeException e) {
    if (warned) {
      LOG.debug("join hook failed; member rejected", e);
    } else {
      warned = true;
      LOG.warn("join hook failed; member rejected (further failures are logged at debug)", e);
    }
  }

  private static Member member(Alive claim) {
    return Members.of(
        claim.node(),
        claim.address(),
        tags(claim.meta()),
        MemberStatus.ALIVE,
        false,
        claim.versions(),
        claim.incarnation());
  }

  private static Member member(PushPullNode node) {
    return Members.of(
        node.name(),
        node.address(),
        tags(node.meta()),
        status(node.state()),
        node.state() == SwimState.SUSPECT,
        node.versions(),
        node.incarnation());
  }

  private static MemberStatus status(SwimState state) {
    return switch (state) {
      case ALIVE, SUSPECT -> MemberStatus.ALIVE;
      case DEAD -> MemberStatus.FAILED;
      case LEFT -> MemberStatus.LEFT;
    };
  }

  private static Map<String, String> tags(Bytes meta) {
    try {
      return SerfCodec.decodeTags(meta);
    } catch (WireFormatException e) {
      return Map.of(); // treated as a member without tags, as everywhere else
    }
  }
}
