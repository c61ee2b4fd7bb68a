package io.paceline.gossip.internal.transport;

import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tracks every Netty buffer until it is released. Allocation is slow while tracking is on. */
final class BufferLeaks implements AutoCloseable {
  private final ResourceLeakDetector.Level before = ResourceLeakDetector.getLevel();
  private final ResourceLeakDetector<?> detector = detector();
  private final List<String> leaks = new CopyOnWriteArrayList<>();

  BufferLeaks() {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    detector.setLeakListener((type, records) -> leaks.add(type + " " + records));
  }

  private static ResourceLeakDetector<?> detector() {
    try {
      Field field =
          Class.forName("io.netty.buffer.AbstractByteBuf").getDeclaredField("leakDetector");
      field.setAccessible(true);
      return (ResourceLeakDetector<?>) field.get(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Netty keeps its leak detector elsewhere", e);
    }
  }

  /** Returns a report for each buffer that was garbage collected without being released. */
  List<String> found() {
    // Run twice, because a leaked buffer may be enqueued after the GC canary.
    for (int i = 0; i < 2; i++) {
      collectGarbage();
      touch();
    }
    return leaks;
  }

  /**
   * Runs the garbage collector until a weakly referenced canary has been collected and enqueued.
   */
  @SuppressWarnings("ReferenceEquality") // a reference has only its identity
  private static void collectGarbage() {
    ReferenceQueue<Object> collected = new ReferenceQueue<>();
    WeakReference<Object> canary = new WeakReference<>(new Object(), collected);
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> {
              System.gc();
              return collected.poll() == canary;
            });
  }

  /** Allocates a buffer, because the leak detector only reports leaks during an allocation. */
  private static void touch() {
    ByteBuf next = PooledByteBufAllocator.DEFAULT.directBuffer(1);
    next.release();
  }

  @Override
  public void close() {
    detector.setLeakListener(null);
    ResourceLeakDetector.setLevel(before);
  }
}
