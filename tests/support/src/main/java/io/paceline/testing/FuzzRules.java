package io.paceline.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;

/** What every decoder is held to, whatever it is given. */
public final class FuzzRules {
  /** Bytes allocated per byte that is read or decompressed. */
  private static final long PER_BYTE = 64;

  /** The first size of every buffer, and the exception. */
  private static final long ALWAYS = 64 << 10;

  /**
   * A fuzzer that watches allocates as well, two hundred times as much for some inputs: under it
   * only what is far beyond the bound is a finding. The corpus is replayed without it.
   */
  private static final int SLACK = Integer.getInteger("paceline.fuzzing.slack", 1);

  private FuzzRules() {}

  /** A decoder, which refuses its input with a checked exception. */
  @FunctionalInterface
  public interface Decoding<T extends @Nullable Object> {
    @Nullable T run() throws Exception;
  }

  /**
   * Decodes. No unchecked exception may be thrown, and no more memory taken than a fixed multiple
   * of the bytes that are there.
   *
   * @param bytes of the input, and of what it may decompress to
   * @return null if the input was refused
   */
  public static <T extends @Nullable Object> @Nullable T decode(long bytes, Decoding<T> decoding) {
    try {
      return Allocation.<@Nullable T>within(
          SLACK * (ALWAYS + PER_BYTE * bytes), () -> orNull(decoding));
    } catch (RuntimeException | Error bug) {
      throw bug;
    } catch (Exception e) {
      throw new AssertionError("could not measure the allocation", e);
    }
  }

  private static <T extends @Nullable Object> @Nullable T orNull(Decoding<T> decoding) {
    try {
      return decoding.run();
    } catch (RuntimeException bug) {
      throw bug;
    } catch (Exception refused) {
      return null;
    }
  }

  /** Decodes what an encoder of ours has made: it must not be refused. */
  public static <T> T decodeOwn(Decoding<T> decoding) {
    try {
      return Objects.requireNonNull(decoding.run());
    } catch (Exception e) {
      throw new AssertionError("refuses what was encoded here: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a test for each file in {@code src/test/fuzz/NAME}: the inputs that were made from the
   * test vectors, and those that once found a fault.
   */
  public static DynamicNode replay(String name, Consumer<byte[]> target) throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("src", "test", "fuzz", name))) {
      for (Path file : files.sorted().toList()) {
        byte[] input = Files.readAllBytes(file);
        tests.add(
            DynamicTest.dynamicTest(file.getFileName().toString(), () -> target.accept(input)));
      }
    }
    if (tests.isEmpty()) {
      throw new AssertionError("no inputs for " + name);
    }
    return DynamicContainer.dynamicContainer(name, tests);
  }

  /** Two readings of one thing. */
  public static void same(Object first, Object second) {
    if (!first.equals(second)) {
      throw new AssertionError("first " + first + "\nthen  " + second);
    }
  }
}
