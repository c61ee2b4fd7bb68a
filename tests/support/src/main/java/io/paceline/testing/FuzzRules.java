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

/** The invariants that every decoder must maintain for any input. */
public final class FuzzRules {
  /**
   * The number of bytes that a decoder may allocate for each byte that it reads or decompresses.
   */
  private static final long PER_BYTE = 64;

  /** A fixed allowance, in bytes, for a decoder's initial buffers and any exception it throws. */
  private static final long ALWAYS = 64 << 10;

  /**
   * A multiplier for the allocation limit while fuzzing, because instrumentation inflates
   * allocation by up to 200 times for some inputs. Corpus replay runs without instrumentation.
   */
  private static final int SLACK = Integer.getInteger("paceline.fuzzing.slack", 1);

  private FuzzRules() {}

  /** A decoder, which rejects invalid input with a checked exception. */
  @FunctionalInterface
  public interface Decoding<T extends @Nullable Object> {
    @Nullable T run() throws Exception;
  }

  /**
   * Runs a decoder and asserts that it neither throws an unchecked exception nor allocates more
   * than a fixed multiple of the input size.
   *
   * @param bytes the input size, including any decompressed data
   * @return the decoded value, or null if the input was rejected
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

  /** Decodes data produced by our own encoder. Fails the test if the decoder rejects it. */
  public static <T> T decodeOwn(Decoding<T> decoding) {
    try {
      return Objects.requireNonNull(decoding.run());
    } catch (Exception e) {
      throw new AssertionError("refuses what was encoded here: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a test for each corpus file in {@code src/test/fuzz/NAME}. Each file was either derived
   * from a test vector or saved because it exposed a bug.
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

  /** Asserts that two decodings of the same input are equal. */
  public static void same(Object first, Object second) {
    if (!first.equals(second)) {
      throw new AssertionError("first " + first + "\nthen  " + second);
    }
  }
}
