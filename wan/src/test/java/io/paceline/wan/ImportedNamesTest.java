package io.paceline.wan;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Subscription;
import io.paceline.testing.Promise;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ImportedNamesTest {
  private long nowNanos;
  private final Set<String> wanted = new HashSet<>();
  private final ImportedNames names =
      new ImportedNames(name -> name.startsWith("web"), () -> nowNanos, () -> {});

  @Test
  @Promise("L6")
  void random_names_evict_neither_a_listed_service_nor_a_retained_one() {
    names.request("WEB");
    names.retain("watched");
    names.request("watched");
    for (int i = 0; i < 3_000; i++) {
      names.request("random" + i);
    }

    assertThat(wanted())
        .hasSizeLessThanOrEqualTo(ImportedNames.EVICTION_SIZE + 1)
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
  void an_evicted_name_returns_with_its_next_request() {
    names.request("db");
    for (int i = 0; i < 3_000; i++) {
      names.request("random" + i);
    }
    assertThat(wanted()).doesNotContain("db");

    names.request("db");
    assertThat(wanted()).contains("db");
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
    names.requestAll();
    nowNanos += ImportedNames.ALL_NANOS;
    names.requestAll();
    nowNanos += ImportedNames.ALL_NANOS;
    names.expire();
    assertThat(names.wantsScan()).isTrue();
    nowNanos++;
    names.expire();
    assertThat(names.wantsScan()).isFalse();
  }

  @Test
  void no_service_name_starts_a_scan() {
    names.request("*");
    names.retain("*");
    assertThat(names.wantsScan()).isFalse();
  }

  @Test
  void invalid_names_are_ignored() {
    assertThat(names.request("")).isFalse();
    assertThat(names.request("x".repeat(256))).isFalse();
    assertThat(wanted()).isEmpty();
  }

  /** Applies pending changes and returns the names an engine would now import. */
  private Set<String> wanted() {
    names
        .takeChanges()
        .forEach(
            (name, added) -> assertThat(added ? wanted.add(name) : wanted.remove(name)).isTrue());
    return wanted;
  }
}
