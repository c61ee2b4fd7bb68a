package io.paceline.http.internal.cluster;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.http.internal.filter.FilterSchema;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A member in {@code /v1/agent/members}. The extra {@code Suspect} field is omitted if false. */
public record MemberJson(
    String name,
    String addr,
    int port,
    Map<String, String> tags,
    int status,
    int protocolMin,
    int protocolMax,
    int protocolCur,
    int delegateMin,
    int delegateMax,
    int delegateCur,
    @Nullable Boolean suspect) {

  static final FilterSchema<MemberJson> FILTER =
      FilterSchema.<MemberJson>builder()
          .text("Name", MemberJson::name)
          .text("Addr", MemberJson::addr)
          .number("Port", MemberJson::port)
          .map("Tags", MemberJson::tags)
          .number("Status", MemberJson::status)
          .build();

  public static MemberJson of(Member member) {
    return new MemberJson(
        member.name(),
        member.address().getAddress().getHostAddress(),
        member.address().getPort(),
        member.tags(),
        status(member.status()),
        member.protocolVersions().min(),
        member.protocolVersions().max(),
        member.protocolVersions().current(),
        member.delegateVersions().min(),
        member.delegateVersions().max(),
        member.delegateVersions().current(),
        member.suspect() ? Boolean.TRUE : null);
  }

  /** Returns Serf's numeric code for the status. */
  private static int status(MemberStatus status) {
    return switch (status) {
      case ALIVE -> 1;
      case LEAVING -> 2;
      case LEFT -> 3;
      case FAILED -> 4;
    };
  }
}
