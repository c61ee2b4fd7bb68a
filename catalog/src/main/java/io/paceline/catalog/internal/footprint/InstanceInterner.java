package io.paceline.catalog.internal.footprint;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.common.internal.collect.OrderedMap;
import java.util.List;
import java.util.Map;

/**
 * Deduplicates service names, zones, tags, metadata pairs and checks across instances. The
 * instances remain ordinary objects, so there is no overhead on reads. Not thread-safe.
 */
public final class InstanceInterner {
  private final CountingInterner<String> texts = new CountingInterner<>(HeapSize::of);
  private final CountingInterner<String> services = new CountingInterner<>(HeapSize::ofService);
  private final CountingInterner<List<String>> tags = new CountingInterner<>(HeapSize::ofTags);
  private final CountingInterner<Map.Entry<String, String>> pairs =
      new CountingInterner<>(
          HeapSize::of,
          pair -> Map.entry(texts.acquire(pair.getKey()), pair.getValue()),
          pair -> texts.release(pair.getKey()));
  private final CountingInterner<List<CheckReport>> checks =
      new CountingInterner<>(
          HeapSize::of,
          list -> List.copyOf(list.stream().map(this::acquireTexts).toList()),
          list -> list.forEach(this::releaseTexts));

  /**
   * Returns a copy of the instance with its fields interned. The caller must {@link #release} it
   * later.
   */
  public ServiceInstance acquire(ServiceInstance instance) {
    return InstanceBuilder.from(instance)
        .service(services.acquire(instance.service()))
        .zone(instance.zone().map(texts::acquire).orElse(""))
        .tags(tags.acquire(instance.tags()))
        .meta(OrderedMap.<String, String>copyOf(instance.meta()).withSharedEntries(pairs::acquire))
        .checkReports(checks.acquire(instance.checks()))
        .build();
  }

  /** Releases an instance returned by {@link #acquire}. */
  public void release(ServiceInstance instance) {
    services.release(instance.service());
    instance.zone().ifPresent(texts::release);
    tags.release(instance.tags());
    instance.meta().entrySet().forEach(pairs::release);
    checks.release(instance.checks());
  }

  /** Returns the bytes saved, relative to the sum of the instances' {@link HeapSize}. */
  public long savedBytes() {
    return texts.savedBytes()
        + services.savedBytes()
        + tags.savedBytes()
        + pairs.savedBytes()
        + checks.savedBytes();
  }

  private CheckReport acquireTexts(CheckReport check) {
    return check.toBuilder()
        .name(texts.acquire(check.name()))
        .type(texts.acquire(check.type()))
        .notes(texts.acquire(check.notes()))
        .output(texts.acquire(check.output()))
        .build();
  }

  private void releaseTexts(CheckReport check) {
    List.of(check.name(), check.type(), check.notes(), check.output()).forEach(texts::release);
  }
}
