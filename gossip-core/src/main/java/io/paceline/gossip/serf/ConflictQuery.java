package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.message.ConflictResponse;
import io.paceline.gossip.message.QueryMessage;
import io.paceline.gossip.swim.SwimMember;
import io.paceline.gossip.swim.SwimView;
import io.paceline.gossip.wire.SerfCodec;
import java.util.Optional;

/**
 * Answers Serf's {@code _serf_conflict} query: which address this node has for a name. A serf agent
 * asks that if another process has its name, and exits unless most answers name its own address.
 * Paceline itself asks in another way, see {@code LocalNameConflict}.
 */
final class ConflictQuery {
  static final String NAME = "_serf_conflict";

  private final SwimView swim;
  private final MemberDirectory directory;
  private final QueryReplies replies;

  ConflictQuery(SwimView swim, MemberDirectory directory, QueryReplies replies) {
    this.swim = swim;
    this.directory = directory;
    this.replies = replies;
  }

  /** The member that has the name abstains. */
  void answer(long nowNanos, QueryMessage query) {
    String name = query.payload().utf8();
    if (name.equals(swim.local().name())) {
      return;
    }
    Optional<ConflictResponse> owner =
        Optional.ofNullable(directory.get(name)).map(ConflictQuery::describe);
    Bytes payload = SerfCodec.encodeConflictResponse(owner);
    if (replies.fits(query, payload)) {
      replies.send(nowNanos, query, 0, payload);
    }
  }

  private static ConflictResponse describe(MemberEntry entry) {
    SwimMember swim = entry.swim();
    return new ConflictResponse(
        swim.name(), swim.address(), entry.tags(), code(entry.status()), swim.versions());
  }

  /** Serf's number of a status. */
  private static int code(MemberStatus status) {
    return switch (status) {
      case ALIVE -> 1;
      case LEAVING -> 2;
      case LEFT -> 3;
      case FAILED -> 4;
    };
  }
}
