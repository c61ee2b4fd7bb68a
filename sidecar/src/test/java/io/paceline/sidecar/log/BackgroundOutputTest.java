package io.paceline.sidecar.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackgroundOutputTest {
  private final ByteArrayOutputStream read = new ByteArrayOutputStream();
  private final Semaphore reader = new Semaphore(0);
  private final CompletableFuture<Long> reported = new CompletableFuture<>();

  /** A pipe that blocks until the test releases its reader. */
  private final OutputStream pipe =
      new OutputStream() {
        @Override
        public void write(int oneByte) {
          reader.acquireUninterruptibly();
          read.write(oneByte);
        }
      };

  private final BackgroundOutput output = BackgroundOutput.start(pipe, 10, reported::complete);

  @Test
  void a_stalled_reader_blocks_no_write_and_loses_only_whole_lines() throws Exception {
    for (String line : List.of("one\n", "two\n", "three\n", "four\n")) {
      output.write(line.getBytes(UTF_8));
    }
    // Simulate shutdown, which must not block on the stalled reader either.
    output.awaitWritten(1);
    assertThat(output.dropped()).isEqualTo(2);

    reader.release(100);
    assertThat(reported.get()).isEqualTo(2);
    output.write("around\n".getBytes(UTF_8)); // wraps around the ring buffer
    output.awaitWritten(TimeUnit.MINUTES.toNanos(1));
    assertThat(read.toString(UTF_8)).isEqualTo("one\ntwo\naround\n");
  }
}
