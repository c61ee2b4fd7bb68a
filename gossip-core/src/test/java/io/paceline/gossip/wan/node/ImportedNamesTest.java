package io.paceline.gossip.wan.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Subscription;
import io.paceline.gossip.wan.Wan;
import org.junit.jupiter.api.Test;

final class ImportedNamesTest {
  private long nowNanos;
  private final ImportedNames names = new ImportedNames("web"::equals, () -> nowNanos, () -> {});

  @Test
  void random_names_evict_neither_a_service_with_instances_nor_a_retained_one() {
    names.query("WEB", false).join();
    names.retain("watched");
    for (int i = 0; i < 3_000; i++) {
      names.query("random" + i, false).join();
    }

    assertThat(names.all())
        .hasSize(ImportedNames.QUERIED_MAX + 1)
        .contains("web", "watched", "random2999");
  }

  @Test
  void a_name_is_retained_until_each_subscription_is_closed() {
    Subscription first = names.retain("db");
    Subscription second = names.retain("DB");
    first.close();
    first.close();
    assertThat(names.all()).containsExactly("db");

    second.close();
    assertThat(names.all()).isEmpty();
  }

  @Test
  void an_import_of_all_ends_when_it_is_no_longer_queried() {
    names.query("*", false).join();
    nowNanos += ImportedNames.ALL_NANOS;
    names.query("*", false).join();
    nowNanos += ImportedNames.ALL_NANOS;
    names.settle(name -> true);
    assertThat(names.all()).containsExactly("*");

    nowNanos++;
    names.settle(name -> true);
    assertThat(names.all()).isEmpty();
  }

  @Test
  void a_full_table_rejects_a_further_name_but_not_the_import_of_all() {
    ImportedNames full = new ImportedNames(name -> true, () -> 0, () -> {});
    for (int i = 0; i <= ImportedNames.QUERIED_MAX; i++) {
      full.query("service" + i, false).join();
    }
    assertThat(full.all()).hasSize(ImportedNames.QUERIED_MAX);

    full.query(Wan.ALL, false).join();

    assertThat(full.all()).contains(Wan.ALL);
  }

  @Test
  void invalid_names_are_ignored() {
    assertThat(names.query("", true)).isDone();
    assertThat(names.query("x".repeat(256), true)).isDone();
    assertThat(names.all()).isEmpty();
  }
}
