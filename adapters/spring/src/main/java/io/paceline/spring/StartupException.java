package io.paceline.spring;

/**
 * Thrown when Paceline cannot start its node or register the application. Spring Boot reports it
 * with a suggested fix.
 */
public final class StartupException extends RuntimeException {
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
