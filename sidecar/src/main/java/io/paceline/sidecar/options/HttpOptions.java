package io.paceline.sidecar.options;

import static io.paceline.sidecar.options.OptionValues.localAddress;

import io.paceline.secrets.KeyFileException;
import io.paceline.sidecar.secrets.TlsFiles;
import io.paceline.tls.PemTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The HTTP server. Its tokens are in {@link SecurityOptions}. */
public final class HttpOptions {
  public static final int PORT = 8500;
  public static final String DEFAULT_ADDRESS = "127.0.0.1:" + PORT;

  @Option(
      names = "--http",
      paramLabel = "ADDRESS[:PORT]",
      description = {
        "address for the HTTP API and the web page (default: ${DEFAULT-VALUE})",
        "Any address other than loopback requires --http-tokens or --http-anonymous."
            + " On loopback, every client has all rights by default: it can register services"
            + " and stop the agent."
      })
  private String bind = DEFAULT_ADDRESS;

  @Option(
      names = "--http-cert-file",
      paramLabel = "FILE",
      description = {
        "certificate chain for HTTPS, in PEM format",
        "The address of --http then speaks TLS 1.2 and 1.3 only. The agent reloads the"
            + " file when it changes."
      })
  private @Nullable Path certificateFile;

  @Option(
      names = "--http-key-file",
      paramLabel = "FILE",
      description = {
        "private key of --http-cert-file, in PEM format",
        "The file must have mode 0600."
      })
  private @Nullable Path keyFile;

  @Option(
      names = "--diagnostics",
      description = {
        "serve thread dumps, heap histograms and flight recordings below '/debug/'",
        "This is for images that lack the tools of the JDK."
      })
  private boolean diagnostics;

  public InetSocketAddress bind() throws IOException {
    return localAddress("--http", bind, PORT);
  }

  /** The address as it was given; it may name an interface or a block. */
  public String bindText() {
    return bind;
  }

  public boolean diagnostics() {
    return diagnostics;
  }

  Optional<PemTls> tls() throws KeyFileException {
    if (certificateFile == null && keyFile == null) {
      return Optional.empty();
    }
    if (certificateFile == null || keyFile == null) {
      throw new IllegalArgumentException(
          "--http-cert-file and --http-key-file must be given together");
    }
    return Optional.of(new TlsFiles(certificateFile, keyFile).read());
  }
}
