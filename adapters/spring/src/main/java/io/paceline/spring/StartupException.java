package io.paceline.spring;

import static java.util.stream.Collectors.joining;

import java.util.List;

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

  private StartupException(List<StartupException> all) {
    super(all.stream().map(StartupException::getMessage).collect(joining("\n\n")));
    this.action = all.stream().map(StartupException::action).distinct().collect(joining("\n\n"));
    all.forEach(this::addSuppressed);
  }

  /** Reports one or more problems at once, so that each does not cost another deployment. */
  static StartupException of(List<StartupException> all) {
    return all.size() == 1 ? all.getFirst() : new StartupException(all);
  }

  String action() {
    return action;
  }
}
