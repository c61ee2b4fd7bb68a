package io.paceline.sidecar.cli;

import io.paceline.common.internal.files.FileProblem;
import io.paceline.common.internal.files.SecretFile;
import io.paceline.http.internal.access.Permissions;
import io.paceline.sidecar.http.HttpTokens;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Generates a token, prints its secret to standard output, and writes the secret's hash to the
 * agent's token file.
 */
@Command(
    name = "tokengen",
    description = {
      "Generate a token for the HTTP API.",
      "The command prints the token's secret once, and stores only its hash."
    },
    footer = {"paceline tokengen --file tokens web read,register:web"})
final class TokengenCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create(); // injected by picocli

  @Option(
      names = "--file",
      paramLabel = "FILE",
      required = true,
      description = "token file to create or append to, for use with --http-tokens")
  private Path file = Path.of("");

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "name that identifies the token; reuse a name to add another secret to that token")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "PERMISSIONS",
      description =
          "'read', 'register:SERVICE', 'register:PREFIX*' or 'operate'; separate several"
              + " with commas")
  private String permissions = "";

  @Override
  public void run() {
    String secret = HttpTokens.newSecret();
    String line = HttpTokens.line(name, secret, Permissions.parse(permissions));
    try {
      add(line, secret);
    } catch (IOException e) {
      throw failure(FileProblem.describe(file, e));
    } catch (IllegalArgumentException e) {
      throw failure(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Appends a line to the token file and prints the secret, or leaves the file as it was. Appending
   * preserves the file's owner and mode, so the agent can still read the file.
   */
  private void add(String line, String secret) throws IOException {
    boolean existed = Files.exists(file);
    String old = existed ? SecretFile.readText(file) : "";
    String added = old.isEmpty() || old.endsWith("\n") ? line : "\n" + line;
    // Verify that the resulting file will be valid before writing to it.
    HttpTokens.parse(old + added);
    // The lock keeps a rollback from cutting off the token of a concurrent command.
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = channel.lock()) {
      long size = channel.size();
      try {
        Channels.newOutputStream(channel.position(size))
            .write(added.getBytes(StandardCharsets.UTF_8));
        print(secret);
      } catch (IOException | CommandFailure e) {
        channel.truncate(size);
        if (!existed && size == 0) {
          Files.delete(file.toRealPath());
        }
        throw e;
      }
    }
  }

  private void print(String secret) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(secret);
    if (out.checkError()) {
      throw new CommandFailure(
          ExitCode.FAILED, "could not print the secret, so no token was added to " + file);
    }
  }

  private CommandFailure failure(String reason) {
    return new CommandFailure(ExitCode.BAD_KEY, "could not add a token to " + file + ": " + reason);
  }
}
