package io.paceline.catalog.internal.footprint;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.common.internal.hash.StableHash;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CountingInternerTest {
  private static final long VALUE_BYTES = 1_000_000;

  private record Colliding(int number, int hashes) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Colliding that && number == that.number;
    }

    @Override
    public int hashCode() {
      return number % hashes;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20, 1_000})
  void saved_bytes_and_shared_parts_are_counted_correctly_despite_hash_collisions(int hashes) {
    AtomicInteger parts = new AtomicInteger();
    CountingInterner<Colliding> interner =
        new CountingInterner<>(
            value -> VALUE_BYTES,
            value -> {
              parts.incrementAndGet();
              return value;
            },
            value -> parts.decrementAndGet());
    List<Colliding> held = new ArrayList<>();
    for (int step = 0; step < 3_000; step++) {
      Colliding value = new Colliding(Math.floorMod(StableHash.mix(step), 300), hashes);
      held.add(interner.acquire(value));
      assertThat(held.get(held.size() - 1)).isEqualTo(value);
      if (step % 4 > 0) {
        interner.release(held.remove(0));
      }
    }

    Set<Colliding> objects = Collections.newSetFromMap(new IdentityHashMap<>());
    objects.addAll(held);
    long avoided = VALUE_BYTES * (held.size() - objects.size());
    assertThat(interner.savedBytes()).isPositive().isBetween(avoided - 10_000, avoided);
    assertThat(parts).hasValue(objects.size());
  }
}
