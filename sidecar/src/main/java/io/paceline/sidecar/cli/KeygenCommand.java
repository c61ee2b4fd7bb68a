package io.paceline.sidecar.cli;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.files.AtomicFile;
import io.paceline.common.internal.files.FileProblem;
import io.paceline.gossip.internal.wire.Keyring;
import io.paceline.gossip.internal.wire.KeyringFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Generates a gossip key, like {@code serf keygen}. Optionally writes it to a file for use with
 * {@code --key-file}.
 */
@Command(
    name = "keygen",
    description = {
      "Generate a gossip encryption key.",
      "All agents in a cluster need the same key."
    },
    footer = {"paceline keygen --file cluster.key"})
final class KeygenCommand implements Runnable {
  private static final int KEY_BYTES = 32; // AES-256

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "write the key to a new file with mode 0600 (except on Windows), for use with --key-file"
              + " (default: print the key)")
  private @Nullable Path file;

  @Override
  public void run() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    if (file == null) {
      System.out.println(Base64.getEncoder().encodeToString(key));
    } else {
      write(file, KeyringFile.format(Keyring.of(List.of(Bytes.wrap(key)))));
      System.out.println("created " + file + ": copy it to each host, for --key-file");
    }
  }

  private static CommandFailure failure(Path file, String reason) {
    return new CommandFailure(
        ExitCode.BAD_KEY, "could not create key file " + file + ": " + reason);
  }

  /**
   * Creates the key file. An existing file is never overwritten, because it may hold the only copy
   * of the cluster's key.
   */
  private static void write(Path file, String keyring) {
    try {
      Files.createFile(file, AtomicFile.ownerOnly("rw-------"));
      try {
        Files.writeString(file, keyring, StandardCharsets.UTF_8, StandardOpenOption.WRITE);
      } catch (IOException e) {
        Files.delete(file); // otherwise the next attempt would take it for a key in use
        throw e;
      }
    } catch (FileAlreadyExistsException _) {
      throw failure(file, "it exists already, and agents may need the key in it: use another name");
    } catch (IOException e) {
      throw failure(file, FileProblem.describe(file, e));
    }
  }
}
