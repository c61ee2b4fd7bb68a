package io.paceline.spring;

import java.lang.module.ModuleDescriptor.Version;
import org.springframework.boot.SpringBootVersion;

/**
 * Rejects a Spring Boot that is too old, which would otherwise fail at the first call. Spring Cloud
 * itself checks that its release fits Spring Boot's.
 */
final class SupportedSpring {
  private static final Version OLDEST = Version.parse("3.5");

  private SupportedSpring() {}

  static void require() {
    String version = SpringBootVersion.getVersion();
    if (version != null && Version.parse(version).compareTo(OLDEST) < 0) {
      throw new StartupException(
          "needs Spring Boot " + OLDEST + " or later, but the application has " + version,
          "Upgrade Spring Boot, and import the spring-cloud-dependencies BOM that belongs to it.");
    }
  }
}
