package io.paceline.spring;

import java.lang.module.ModuleDescriptor.Version;
import org.springframework.boot.SpringBootVersion;

/**
 * Fails fast on an unsupported Spring Boot version, rather than on the first call. Spring Cloud
 * checks its own compatibility with Spring Boot.
 */
final class SupportedSpring {
  private static final Version OLDEST = Version.parse("3.5");

  private SupportedSpring() {}

  static void require() {
    String version = SpringBootVersion.getVersion();
    if (version != null && Version.parse(version).compareTo(OLDEST) < 0) {
      throw new StartupException(
          "needs Spring Boot " + OLDEST + " or later, but the application has " + version,
          "Upgrade Spring Boot, and import the matching spring-cloud-dependencies BOM.");
    }
  }
}
