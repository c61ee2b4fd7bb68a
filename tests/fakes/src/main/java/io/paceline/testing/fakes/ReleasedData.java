package io.paceline.testing.fakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Backward compatibility fixtures: messages and files written by past releases, which all later
 * versions must be able to read. They are stored in {@code src/test/releases/VERSION}; run with
 * {@code -Dpaceline.freeze=VERSION} to generate that directory. {@code format-1} has what commit
 * 70a88277d writes.
 *
 * <p>Never change a published release's files or samples. To cover a new field or message, append a
 * sample. Each file has one line per sample that existed at the time of the release.
 */
public final class ReleasedData {
  /** An instance in which every field differs from its default. */
  public static final ServiceInstance INSTANCE =
      InstanceBuilder.of("web")
          .id("w1")
          .node("n1")
          .address("10.0.0.9")
          .port(8080)
          .taggedAddresses(Map.of("wan", HostAndPort.parse("192.0.2.9", 80)))
          .transport(Transport.UDP)
          .tags("v1", "blue")
          .enableTagOverride(true)
          .meta(Map.of("team", "shop"))
          .weights(Weights.of(5, 2))
          .zone("east-1")
          .drainingUntil(Instant.ofEpochSecond(1_800_000_060))
          .warmUp(Duration.ofSeconds(3))
          .startedAt(Instant.ofEpochSecond(1_800_000_000))
          .putCheckReport(
              CheckReport.builder("c1", HealthStatus.WARNING)
                  .name("alive")
                  .type("ttl")
                  .notes("a note")
                  .output("slow")
                  .definition("{}")
                  .build())
          .build();

  private static final Path RELEASES = Path.of("src/test/releases");
  private static final HexFormat HEX = HexFormat.of();

  /** Writes a file or a directory with the current code. */
  public interface SampleWriter {
    void write(Path path) throws IOException;
  }

  /** Decodes a message with the current code. */
  public interface SampleDecoder {
    @Nullable Object decode(Bytes message) throws Exception;
  }

  private ReleasedData() {}

  /** Returns each release's copy of the named file or directory, skipping releases that lack it. */
  public static List<Path> ofEachRelease(String name, SampleWriter writer) throws IOException {
    String version = System.getProperty("paceline.freeze");
    if (version != null) {
      Path sample = Files.createDirectories(RELEASES.resolve(version)).resolve(name);
      assertThat(sample).as("a sample never changes").doesNotExist();
      writer.write(sample);
    }
    try (Stream<Path> releases = Files.list(RELEASES)) {
      List<Path> paths = releases.map(each -> each.resolve(name)).filter(Files::exists).toList();
      assertThat(paths).as("releases with %s", name).isNotEmpty();
      return paths;
    }
  }

  /** Asserts that every release's encoding of the samples still decodes to the same values. */
  public static <T> void assertDecodes(
      String name, List<T> samples, Function<T, Bytes> encoder, SampleDecoder decoder)
      throws Exception {
    List<String> current =
        samples.stream().map(encoder).map(Bytes::toByteArray).map(HEX::formatHex).toList();
    for (Path file : ofEachRelease(name + ".hex", path -> Files.write(path, current))) {
      List<String> lines = Files.readAllLines(file);
      assertThat(lines).as("%s", file).hasSizeBetween(1, samples.size());
      for (int i = 0; i < lines.size(); i++) {
        assertThat(decoder.decode(Bytes.wrap(HEX.parseHex(lines.get(i)))))
            .as("%s, line %d", file, i + 1)
            .isEqualTo(samples.get(i));
      }
    }
  }
}
