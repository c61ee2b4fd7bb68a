package io.paceline.system.applications;

import io.paceline.testing.Repository;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A sample application in {@code tests/apps}, identified by the arguments passed to the {@code
 * build} script.
 */
record SampleApp(String project, String profiles, String mainClass) {
  static final SampleApp EUREKA_SERVER =
      new SampleApp("spring", "boot-4,eureka-server", "app.EurekaServer");

  private static final Map<SampleApp, Path> built = new ConcurrentHashMap<>();

  /** Returns the Spring application that uses the given comma-separated starters. */
  static SampleApp spring(String starters) {
    return new SampleApp("spring", "boot-4,caller," + starters, "app.Caller");
  }

  /** Builds the application unless it is up to date, and returns the output directory. */
  Path build() {
    var script = new ProcessBuilder(Repository.ROOT + "/tests/apps/build", project, profiles);
    return built.computeIfAbsent(this, _ -> Path.of(PacelineJar.succeed(script).strip()));
  }

  /** Returns the {@code java} command-line arguments for running the application. */
  List<String> javaArguments() throws IOException {
    Path folder = build();
    if (project.equals("quarkus")) {
      return List.of("-jar", folder + "/quarkus-app/quarkus-run.jar");
    }
    return javaArguments(libraries());
  }

  /** Returns the arguments for running the application with the given libraries. */
  List<String> javaArguments(List<String> libraries) {
    return List.of("-cp", classPath(libraries), mainClass);
  }

  String classPath(List<String> libraries) {
    return build() + "/app.jar:" + String.join(":", libraries);
  }

  /** Returns the paths of the jars that the build has resolved for the application. */
  List<String> libraries() throws IOException {
    return List.of(Files.readString(build().resolve("classpath")).split(":"));
  }
}
