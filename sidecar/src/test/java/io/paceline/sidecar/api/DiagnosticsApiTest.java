package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.Router;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiagnosticsApiTest {
  @Test
  @Promise("T10")
  void a_recording_has_neither_the_environment_nor_command_lines(@TempDir Path directory)
      throws IOException {
    Router.Builder routes = Router.builder();
    new DiagnosticsApi().addTo(routes);
    HttpCall call =
        HttpCall.of("GET", "/debug/jfr", "", Map.of("seconds", List.of("1")), Bytes.EMPTY);

    Bytes recording = routes.build().handle(call).toCompletableFuture().join().body();

    Path file = Files.write(directory.resolve("recording.jfr"), recording.toByteArray());
    assertThat(
            RecordingFile.readAllEvents(file).stream()
                .map(event -> event.getEventType().getName())
                .distinct())
        .contains("jdk.OSInformation")
        .noneMatch(
            name -> name.matches(".*(Environment|SystemProperty|JVMInformation|SystemProcess).*"));
  }
}
