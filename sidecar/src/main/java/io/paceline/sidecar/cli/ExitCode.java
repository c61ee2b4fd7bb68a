package io.paceline.sidecar.cli;

/** The exit status of a command. The numbers are stable, so scripts can rely on them. */
enum ExitCode {
  /** Success. */
  OK(0),
  /** An unexpected error; the message has the details. */
  FAILED(1),
  /** The command line is wrong: an unknown option, a bad value, tags that are too large. */
  USAGE(2),
  /**
   * Something is not available at the moment, and another attempt may succeed: a port or the data
   * directory is in use, this host does not have the address, or the agent ran out of memory.
   */
  UNAVAILABLE(3),
  /** A key, token or TLS file is missing, readable by other users, or invalid. */
  BAD_KEY(4),
  /** No agent answers at the HTTP address. */
  AGENT_UNREACHABLE(5),
  /** The agent rejected the request. */
  REFUSED(6),
  /** It would listen beyond loopback without protection. */
  UNSAFE(7),
  /** The data directory cannot be used: it belongs to another user, or is read-only. */
  DATA_DIRECTORY(8),
  /** Another process in the cluster has the node's name and keeps it. */
  NAME_TAKEN(9),
  /** The change is in effect, but some members have not acknowledged it in time. */
  UNACKNOWLEDGED(10);

  private final int status;

  ExitCode(int status) {
    this.status = status;
  }

  int status() {
    return status;
  }
}
