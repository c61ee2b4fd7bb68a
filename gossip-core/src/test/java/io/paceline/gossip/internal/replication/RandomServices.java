package io.paceline.gossip.internal.replication;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Generates service instances with random values in every field. */
final class RandomServices {
  private final Random random;

  RandomServices(Random random) {
    this.random = random;
  }

  ServiceInstance instance(String node, String id) {
    InstanceBuilder service = InstanceBuilder.of(text(1)).port(0);
    if (random.nextInt(4) == 0) {
      service.externalNode(
          NodeEntry.builder(text(1), host(), text(0))
              .meta(meta())
              .taggedAddresses(random.nextBoolean() ? Map.of() : Map.of(text(1), host()))
              .build());
    }
    if (random.nextInt(3) == 0) {
      service.drainingUntil(Instant.ofEpochMilli(random.nextLong()));
    }
    if (random.nextInt(3) == 0) {
      service.startedAt(Instant.ofEpochMilli(random.nextLong()));
    }
    return service
        .node(node)
        .id(id)
        .address(random.nextBoolean() ? "" : host())
        .port(random.nextInt(65_536))
        .transport(random.nextBoolean() ? Transport.TCP : Transport.UDP)
        .tags(texts())
        .meta(meta())
        .weights(Weights.of(random.nextInt(65_536), random.nextInt(3)))
        .zone(text(0))
        .warmUp(Duration.ofMillis(random.nextInt(3) * 70_000L))
        .checkReports(checks())
        .build();
  }

  private String host() {
    return switch (random.nextInt(3)) {
      case 0 -> "10.0.0." + random.nextInt(256);
      case 1 -> "fd00::" + random.nextInt(10_000);
      default -> "h".repeat(1 + random.nextInt(60)) + ".example";
    };
  }

  private List<String> texts() {
    List<String> texts = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      texts.add(text(0));
    }
    return texts;
  }

  private Map<String, String> meta() {
    Map<String, String> meta = new LinkedHashMap<>();
    for (int i = random.nextInt(20); i > 0; i--) {
      meta.put(text(1), text(0));
    }
    return meta;
  }

  private List<CheckReport> checks() {
    List<CheckReport> checks = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      HealthStatus status = HealthStatus.values()[random.nextInt(3)];
      checks.add(
          CheckReport.builder(text(1), status)
              .name(text(0))
              .type(text(0))
              .notes(text(0))
              .output(text(0))
              .build());
    }
    return checks;
  }

  private String text(int minLength) {
    StringBuilder text = new StringBuilder();
    for (int i = minLength + random.nextInt(40); i > 0; i--) {
      text.appendCodePoint(random.nextInt(20) == 0 ? 0x1f600 : 'a' + random.nextInt(26));
    }
    return text.toString();
  }
}
