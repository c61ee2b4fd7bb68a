package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.paceline.common.KeyFileException;
import io.paceline.common.ListenException;
import io.paceline.gossip.DataDirectoryException;
import io.paceline.gossip.UnsafeBindException;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that startup failures show only types that an application can catch. */
class StackTraceTest {
  @TempDir private Path directory;

  @Test
  void a_port_that_is_in_use() throws IOException {
    try (Paceline first = member().start()) {
      String taken = "127.0.0.1:" + first.gossip().orElseThrow().address().getPort();

      assertFailsWith(ListenException.class, Paceline.builder().bind(taken)::start);
    }
  }

  @Test
  void an_open_address_without_a_key() {
    assertFailsWith(UnsafeBindException.class, Paceline.builder().bind("0.0.0.0:0")::start);
  }

  @Test
  void a_missing_key_file() {
    assertFailsWith(KeyFileException.class, member().keyFile(directory.resolve("none"))::start);
  }

  @Test
  void a_data_directory_that_is_in_use() throws IOException {
    try (Paceline first = member().dataDir(directory).start()) {
      assertFailsWith(
          DataDirectoryException.class,
          member().node(first.node() + "2").dataDir(directory)::start);
    }
  }

  private static Paceline.Builder member() {
    return Paceline.builder().bind("127.0.0.1:0");
  }

  private static void assertFailsWith(Class<? extends Exception> type, ThrowingCallable call) {
    Throwable thrown = catchThrowable(call);

    assertThat(thrown).isInstanceOf(type);
    assertThat(shown(thrown).map(Throwable::getClass))
        .filteredOn(shown -> shown.getName().startsWith("io.paceline."))
        .allMatch(shown -> Modifier.isPublic(shown.getModifiers()))
        .noneMatch(shown -> shown.getName().contains(".internal."));
  }

  /** Returns the exception with all of its causes and suppressed exceptions. */
  private static Stream<Throwable> shown(Throwable thrown) {
    Stream<Throwable> nested =
        Stream.concat(Stream.ofNullable(thrown.getCause()), Stream.of(thrown.getSuppressed()));
    return Stream.concat(Stream.of(thrown), nested.flatMap(StackTraceTest::shown));
  }
}
