package io.paceline.http.changes;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.serf.Members;
import io.paceline.http.catalog.PacelineApi;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.Json;
import java.io.IOException;
import java.util.List;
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
        ? event("member-gone", out -> gone(out, member.name()))
        : event("member", out -> ConsulJson.member(out, member));
  }

  private static void gone(JsonWriter out, String name) throws IOException {
    out.beginObject().name("Name").value(name).endObject();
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
        ? event("service-gone", out -> gone(out, entry))
        : event("service", out -> PacelineApi.instance(out, entry, false));
  }

  private static void gone(JsonWriter out, ServiceEntry entry) throws IOException {
    out.beginObject();
    out.name("Service").value(entry.instance().service());
    out.name("ID").value(entry.instance().id());
    out.name("Node").value(entry.node().name());
    out.endObject();
  }

  static Bytes ofHistory(History.Entry one) {
    return event(
        "happened",
        out -> {
          out.beginObject();
          out.name("Number").value(one.number());
          out.name("Time").value(one.at().toString());
          out.name("What").value(one.what());
          out.name("Name").value(one.name());
          out.name("Detail").value(one.detail());
          out.endObject();
        });
  }

  /** Compact JSON has no line feed, which would end the event. */
  static Bytes event(String name, Json.@Nullable Body data) {
    String json = data == null ? "{}" : Json.bytes(false, data).utf8();
    return Bytes.utf8("event: " + name + "\ndata: " + json + "\n\n");
  }
}
