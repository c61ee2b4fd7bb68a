package io.paceline.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/** The real {@code nsupdate} with a key file, which has the mode 0600. */
public record Nsupdate(Path key) {
  /** Creates a key for a service with {@code tsig-keygen}. */
  public static Nsupdate withNewKey(Path directory, String service) throws IOException {
    Process keygen = new ProcessBuilder(RealProgram.TSIG_KEYGEN.path().toString(), service).start();
    Path file = Files.createTempFile(directory, service, ".key");
    return new Nsupdate(Files.write(file, keygen.getInputStream().readAllBytes()));
  }

  /** Sends one update to a port on loopback. Returns the output, which is empty on success. */
  public String send(int port, String... commands) throws IOException {
    Process nsupdate =
        new ProcessBuilder(RealProgram.NSUPDATE.path().toString(), "-v", "-k", key.toString())
            .redirectErrorStream(true)
            .start();
    try (Writer script = nsupdate.outputWriter(UTF_8)) {
      script.write("server 127.0.0.1 %d\n%s\nsend\n".formatted(port, String.join("\n", commands)));
    }
    return new String(nsupdate.getInputStream().readAllBytes(), UTF_8);
  }
}
