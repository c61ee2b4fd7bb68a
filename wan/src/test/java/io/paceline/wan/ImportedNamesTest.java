package io.paceline.wan;

import static io.paceline.catalog.source.CatalogSource.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Subscription;
import io.paceline.testing.Promise;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

final class ImportedNamesTest {
  private long nowNanos;
  private final Set<String> pending = ConcurrentHashMap.newKeySet();
  private final Set<String> wanted = new HashSet<>();
  private final ImportedNames names =
      new ImportedNames(
          name -> name.startsWith("web"), pending::contains, () -> nowNanos, () -> {});

  @Test
  @Promise("L6")
  void random_names_evict_neither_a_service_with_instances_nor_a_retained_one() {
    names.request("WEB");
    names.retain("watched");
    names.request("watched");
    for (int i = 0; i < 3_000; i++) {
      names.request("random" + i);
    }

    assertThat(wanted())
        .hasSize(ImportedNames.EVICTION_SIZE + 1)
        .contains("web", "watched", "random2999");
  }

  @Test
  void no_number_of_imported_services_keeps_a_further_one_out() {
    for (int i = 0; i < 20_000; i++) {
      names.request("web" + i);
    }
    names.request("db");

    assertThat(wanted()).hasSize(20_001).contains("db");
  }

  @Test
  void a_name_is_pending_and_is_not_evicted_until_its_response_arrives() {
    pending.add("db");
    assertThat(names.request("db")).isTrue();
    for (int i = 0; i < 3_000; i++) {
      names.request("random" + i);
    }
    assertThat(wanted()).contains("db");

    pending.clear();
    assertThat(names.request("db")).isFalse();
  }

  @Test
  void a_name_is_retained_until_each_subscription_is_closed() {
    Subscription first = names.retain("db");
    Subscription second = names.retain("DB");
    first.close();
    first.close();
    assertThat(wanted()).containsExactly("db");

    second.close();
    assertThat(wanted()).isEmpty();
  }

  @Test
  void an_import_of_all_ends_when_it_is_no_longer_queried() {
    names.request(ALL);
    nowNanos += ImportedNames.ALL_NANOS;
    names.request(ALL);
    nowNanos += ImportedNames.ALL_NANOS;
    names.expire();
    assertThat(wanted()).containsExactly(ALL);

    nowNanos++;
    names.expire();
    assertThat(wanted()).isEmpty();
  }

  @Test
  void invalid_names_are_ignored() {
    assertThat(names.request("")).isFalse();
    assertThat(names.request("x".repeat(256))).isFalse();
    assertThat(wanted()).isEmpty();
  }

  /** What an engine would import now. */
  private Set<String> wanted() {
    names
        .takeChanges()
        .forEach(
            (name, added) -> assertThat(added ? wanted.add(name) : wanted.remove(name)).isTrue());
    return wanted;
  }
}
