package io.paceline.sidecar.secrets;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.paceline.common.internal.files.AtomicFile;
import io.paceline.common.internal.files.SecretFile;
import io.paceline.http.internal.access.Identity;
import io.paceline.sidecar.http.HttpTokens;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the user who runs the agent, through a token in a file with mode 0600 (decision
 * 10). The token has all permissions and is valid until the process exits. Thread-safe.
 */
public final class OwnerToken implements AutoCloseable {
  private static final String FILE_NAME = "owner-token";

  /** The JSON content of the token file: the token, and the address that the agent listens on. */
  private record Content(@Nullable String token, @Nullable String address, int port) {}

  private final Optional<Path> dataDirectory;
  private volatile HttpTokens accepted = HttpTokens.NONE;

  // Guarded by this.
  private String secret = "";
  private @Nullable Path directory;
  private boolean closed;

  /**
   * Creates the token. Without a data directory, the token file is written to a temporary
   * directory.
   */
  public OwnerToken(Optional<Path> dataDirectory) {
    this.dataDirectory = dataDirectory;
  }

  /** Returns the owner's identity if the given secret matches the token. */
  public Optional<Identity> identify(String guess) {
    return accepted.identify(guess);
  }

  /**
   * Writes the token file at startup if there is a data directory, so that commands keep working if
   * the disk later fills up. Without a data directory, the file is only written on demand, because
   * a crash would leave the temporary file behind.
   */
  public void publishEarly(InetSocketAddress http) {
    if (dataDirectory.isPresent()) {
      try {
        publish(http);
      } catch (IOException e) {
        // The logger is no constant, because commands use this class and need not load logging.
        LoggerFactory.getLogger(OwnerToken.class)
            .warn(
                "could not write the owner's token; retrying at each command: {}", e.getMessage());
      }
    }
  }

  /**
   * Writes the token file unless it is already up to date, and returns its absolute path. This
   * method blocks.
   */
  public synchronized Path publish(InetSocketAddress http) throws IOException {
    if (closed) {
      throw new IOException("the agent is stopping");
    }
    if (secret.isEmpty()) {
      secret = HttpTokens.newSecret();
      accepted = HttpTokens.of(secret, Identity.OWNER);
    }
    Content content = new Content(secret, http.getAddress().getHostAddress(), http.getPort());
    byte[] json = new Gson().toJson(content).getBytes(StandardCharsets.UTF_8);
    if (directory != null && Arrays.equals(fileIn(directory).read(json.length + 1), json)) {
      return fileIn(directory).path();
    }
    // Never reuse a temporary directory. It may have been cleaned up and then recreated by another
    // user.
    remove();
    directory =
        dataDirectory.isPresent() ? dataDirectory.get() : Files.createTempDirectory("paceline-");
    fileIn(directory).write(json);
    return fileIn(directory).path();
  }

  private static AtomicFile fileIn(Path directory) {
    return new AtomicFile(directory.resolve(FILE_NAME).toAbsolutePath());
  }

  /**
   * Reads the token from a path supplied by the server. Returns empty if the current user cannot
   * read the file, or if the token belongs to a different agent. The second check is needed because
   * a malicious server could supply any path.
   */
  public static Optional<String> read(Path file, InetSocketAddress server) {
    if (!file.endsWith(FILE_NAME) || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    try {
      Content content = new Gson().fromJson(SecretFile.read("token file", file), Content.class);
      return content != null && listensAt(content, server)
          ? Optional.ofNullable(content.token())
          : Optional.empty();
    } catch (IOException | JsonParseException _) {
      return Optional.empty();
    }
  }

  private static boolean listensAt(Content agent, InetSocketAddress server) throws IOException {
    if (agent.address() == null || agent.port() != server.getPort() || server.isUnresolved()) {
      return false;
    }
    InetAddress bound = InetAddress.getByName(agent.address());
    InetAddress called = server.getAddress();
    // Don't match an IPv6 address against an agent bound to the IPv4 wildcard, because another user
    // could be listening on the same port over IPv6.
    boolean hasFamily = bound instanceof Inet6Address || called instanceof Inet4Address;
    return bound.equals(called)
        || (bound.isAnyLocalAddress()
            && hasFamily
            && (called.isLoopbackAddress() || NetworkInterface.getByInetAddress(called) != null));
  }

  /** Removes the file. */
  @Override
  public synchronized void close() throws IOException {
    closed = true;
    remove();
  }

  private void remove() throws IOException {
    Path old = directory;
    directory = null;
    if (old != null) {
      Files.deleteIfExists(old.resolve(FILE_NAME));
      if (dataDirectory.isEmpty()) {
        Files.deleteIfExists(old);
      }
    }
  }
}
