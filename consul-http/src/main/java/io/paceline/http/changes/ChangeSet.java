package io.paceline.http.changes;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.consul.json.ConsulJson;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.serf.Members;
import io.paceline.http.catalog.InstanceJson;
import io.paceline.http.cluster.MemberJson;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pure functions that express the difference between two cluster states as server-sent events
 * (WHATWG HTML, section 9.2): {@code member}, {@code member-gone}, {@code service}, {@code
 * service-gone}. Events are created lazily, so a large difference needs no extra memory.
 */
final class ChangeSet {
  private ChangeSet() {}

  static Stream<Bytes> ofMembers(List<Member> before, List<Member> now) {
    return Members.differences(before, now).stream().map(ChangeSet::ofMember);
  }

  private static Bytes ofMember(Difference<Member> difference) {
    Member member = difference.latest();
    return difference.after() == null
        ? event("member-gone", Map.of("Name", member.name()))
        : event("member", MemberJson.of(member));
  }

  /**
   * The same for instances.
   *
   * @param only the service to include; empty for all
   */
  static Stream<Bytes> ofServices(CatalogSnapshot before, CatalogSnapshot now, String only) {
    if (before == now) {
      return Stream.empty();
    }
    Stream<Difference<ServiceEntry>> differences =
        only.isEmpty()
            ? Difference.ofInstances(before.services(), now.services())
                .map(one -> new Difference<>(ifRegistered(one.before()), ifRegistered(one.after())))
                .filter(one -> one.before() != null || one.after() != null)
            : Difference.ofService(before.service(only), now.service(only)).stream();
    return differences.map(ChangeSet::ofInstance);
  }

  private static @Nullable ServiceEntry ifRegistered(@Nullable ServiceEntry entry) {
    return entry == null || MemberNode.isDerived(entry) ? null : entry;
  }

  private static Bytes ofInstance(Difference<ServiceEntry> difference) {
    ServiceEntry entry = difference.latest();
    return difference.after() == null
        ? event(
            "service-gone",
            new Gone(entry.instance().service(), entry.instance().id(), entry.node().name()))
        : event("service", InstanceJson.of(entry, false));
  }

  private record Gone(String service, @SerializedName("ID") String id, String node) {}

  private record Happened(long number, String time, String what, String name, String detail) {}

  static Bytes ofHistory(History.Entry one) {
    return event(
        "happened",
        new Happened(one.number(), one.at().toString(), one.what(), one.name(), one.detail()));
  }

  /** Compact JSON has no line feed, which would end the event. */
  static Bytes event(String name, Object data) {
    return Bytes.utf8("event: " + name + "\ndata: " + ConsulJson.write(data) + "\n\n");
  }
}
