package io.paceline.sidecar.options;

import ch.qos.logback.classic.Level;
import io.paceline.sidecar.log.AgentLog;
import io.paceline.sidecar.log.LogFormat;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The agent's files and its log. */
public final class FileOptions {
  /** {@link OptionSources} reads it before it sets the fields. */
  @Option(
      names = ConfigFile.CONFIG,
      paramLabel = "FILE",
      description = "YAML file with any of these options")
  @Nullable Path configFile;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = {
        "directory for the state that survives a restart",
        "The agent stores its registrations with their checks, the known peers and"
            + " datacenters, and the gossip keys there. Without this option, nothing survives a"
            + " restart. Only one agent at a time can use a directory."
      })
  private @Nullable Path dataDirectory;

  @Option(
      names = "--service-dir",
      paramLabel = "DIR",
      description = {
        "directory of files that define services",
        "The agent reloads the files when they change."
      })
  private @Nullable Path serviceDirectory;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "trace, debug, info, warn or error (default: ${DEFAULT-VALUE})")
  private String logLevel = "info";

  @Option(
      names = "--log-format",
      paramLabel = "text|json",
      description = {
        "format of the log on standard error (default: ${DEFAULT-VALUE})",
        "'json' writes one object per line, with the fields '@timestamp', '@level',"
            + " '@module', '@message' and 'stacktrace'."
      })
  private String logFormat = "text";

  public Optional<Path> dataDirectory() {
    return Optional.ofNullable(dataDirectory);
  }

  public Optional<Path> serviceDirectory() {
    return Optional.ofNullable(serviceDirectory);
  }

  /** Sets the level and the format of the process's log. */
  public void configureLog() {
    Optional<Level> level = AgentLog.level(logLevel);
    if (level.isEmpty()) {
      throw new IllegalArgumentException(
          "--log-level must be trace, debug, info, warn or error, not \"" + logLevel + '"');
    }
    LogFormat format =
        switch (logFormat) {
          case "text" -> LogFormat.TEXT;
          case "json" -> LogFormat.JSON;
          default ->
              throw new IllegalArgumentException(
                  "--log-format must be text or json, not \"" + logFormat + '"');
        };
    AgentLog.setStderr(level.get(), format);
  }
}
