package io.paceline.spring;

/** A failure to start the node or register the application, with a suggested fix. */
final class StartupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String action;

  StartupException(String problem, String action) {
    super("Paceline " + problem);
    this.action = action;
  }

  StartupException(String problem, Exception cause, String action) {
    super("Paceline " + problem + ": " + cause.getMessage(), cause);
    this.action = action;
  }

  String action() {
    return action;
  }
}
