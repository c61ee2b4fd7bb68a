package io.paceline.dns.internal.resolve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.paceline.dns.internal.query.WireExchange;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Verifies that upstream records are cached until their TTL expires. */
class HostCacheTest {
  private static final long NOW = 1_000_000;
  private static final Name ALIAS = WireExchange.name("a.example");
  private static final Name HOST = WireExchange.name("db.example");
  private static final HostQuery QUESTION = new HostQuery(ALIAS, Type.A, true);

  private final HostCache cache = new HostCache();

  private static Message response(long aliasTtl, long addressTtl) {
    Message response = new Message(1);
    byte[] address = {10, 0, 0, 1};
    // Add the address before its CNAME, since a resolver may return records in any order.
    response.addRecord(new ARecord(HOST, DClass.IN, addressTtl, address), Section.ANSWER);
    response.addRecord(new CNAMERecord(ALIAS, DClass.IN, aliasTtl, HOST), Section.ANSWER);
    return response;
  }

  private void put(Message response, long now) {
    cache.put(QUESTION, HostRecords.of(QUESTION, response, now), now);
  }

  private HostRecords find(long now) {
    return Objects.requireNonNull(cache.find(QUESTION, now), "not valid any more");
  }

  @Test
  void shortest_ttl_counts_for_all_and_counts_down() {
    put(response(300, 20), NOW);
    HostRecords found = find(NOW + 15_500);
    assertThat(found.withTtl(found.aliases(), NOW + 15_500))
        .extracting(Record::getTTL)
        .containsExactly(4L);
    assertThat(found.records()).hasSize(1);
    assertThat(cache.find(QUESTION, NOW + 20_000)).isNull();
  }

  @Test
  void expired_records_serve_the_additional_section_while_their_lookup_is_overdue() {
    put(response(0, 0), NOW);
    cache.markOverdue(QUESTION);
    var lookups = new HostCache.Lookups(cache, true, NOW + 5_000);
    assertThat(lookups.findOptional(ALIAS, Type.A)).isNotNull();
    assertThat(lookups.missing()).isEmpty();

    put(response(0, 0), NOW + 1_000);
    assertThat(lookups.findOptional(ALIAS, Type.A)).isNull();
    assertThat(lookups.missing()).containsExactly(QUESTION);
  }

  @Test
  void loopback_address_from_a_resolver_is_only_for_a_client_on_loopback() {
    Message response = response(60, 60);
    response.addRecord(new ARecord(HOST, DClass.IN, 60, new byte[] {127, 0, 1, 1}), Section.ANSWER);

    assertThat(HostRecords.of(QUESTION, response, NOW).records()).hasSize(2);
    assertThat(HostRecords.of(new HostQuery(ALIAS, Type.A, false), response, NOW).records())
        .map(Record::rdataToString)
        .containsExactly("10.0.0.1");
  }

  @Test
  void ttl_of_zero_lasts_for_the_queries_that_wait() {
    put(response(0, 0), NOW);
    assertThat(find(NOW + 999).withTtl(find(NOW).records(), NOW).get(0).getTTL()).isZero();
    assertThat(cache.find(QUESTION, NOW + 1_000)).isNull();
  }

  @Test
  void stale_records_are_served_while_no_resolver_responds() {
    put(response(20, 20), NOW);
    cache.put(QUESTION, HostRecords.of(QUESTION, null, NOW + 60_000), NOW + 60_000);
    assertThat(find(NOW + 60_000).records()).hasSize(1);
    assertThat(cache.find(QUESTION, NOW + 90_000)).as("expired").isNull();
  }

  @Test
  void full_cache_keeps_all_new_hosts_of_a_query_however_popular_the_old_ones_were() {
    HostRecords records = HostRecords.of(QUESTION, response(20, 20), NOW);
    List<HostQuery> old = hosts("old", HostCache.MAX_ENTRIES);
    old.forEach(host -> cache.put(host, records, NOW));
    for (int i = 0; i < 8; i++) {
      old.forEach(host -> cache.find(host, NOW));
    }

    List<HostQuery> wanted = hosts("new", 100);
    wanted.forEach(host -> cache.put(host, records, NOW));

    assertThat(wanted).allMatch(host -> cache.find(host, NOW) != null);
    assertThat(cache.find(old.get(0), NOW)).isNull();
  }

  private static List<HostQuery> hosts(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new HostQuery(WireExchange.name(prefix + i + ".example"), Type.A, true))
        .toList();
  }

  @Test
  void cname_loop_terminates() {
    Message response = new Message(1);
    response.addRecord(new CNAMERecord(ALIAS, DClass.IN, 5, HOST), Section.ANSWER);
    response.addRecord(new CNAMERecord(HOST, DClass.IN, 5, ALIAS), Section.ANSWER);
    assertThatCode(() -> put(response, NOW)).doesNotThrowAnyException();
    assertThat(find(NOW).records()).isEqualTo(List.of());
  }
}
