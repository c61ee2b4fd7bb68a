package io.paceline.catalog.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TenantQuotasTest {
  private static final String LARGE = "x".repeat(250);

  private final TenantQuotas quotas = new TenantQuotas();
  private ServiceTable services = ServiceTable.EMPTY;

  @Test
  @Promise("T4")
  @Extended
  void the_services_of_one_token_leave_room_for_those_of_another() {
    int added = 0;
    while (adds("shop", "web-" + added)) {
      added++;
    }
    assertThat(added).isPositive();
    assertThat(adds("bank", "db-0")).isTrue();

    assertThat(adds("shop", "web-a")).isFalse();
    for (String id : List.of("db-0", "web-0", "web-1")) {
      services = services.without(id);
    }
    assertThat(adds("shop", "web-b")).as("removed and rejected services take no room").isTrue();
  }

  private boolean adds(String token, String id) {
    DefaultRegistryTransaction transaction =
        new DefaultRegistryTransaction("a", () -> 0, instance -> {}, quotas, services);
    List<String> tags = IntStream.range(0, 100).mapToObj(i -> i + LARGE).toList();
    ServiceInstance instance = ServiceInstance.builder("s").id(id).port(1).tags(tags).build();
    transaction.from(new Origin(Origin.Kind.HTTP, token)).register(instance, List.of());
    try {
      transaction.requireTenantQuotas();
    } catch (IllegalArgumentException e) {
      return false;
    }
    services = services.with(transaction.changed());
    return true;
  }
}
