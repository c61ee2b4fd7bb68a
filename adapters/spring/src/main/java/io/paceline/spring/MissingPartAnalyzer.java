package io.paceline.spring;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/**
 * Tells the user which dependency to add when a configured feature needs libraries that this
 * adapter does not include (decision 19).
 */
@Order(0) // takes precedence over the generic StartupException analyzer
final class MissingPartAnalyzer extends AbstractFailureAnalyzer<ClassNotFoundException> {
  private static final List<String> DNS_PACKAGES =
      List.of("org.xbill.DNS.", "com.github.benmanes.caffeine.");

  @Override
  protected @Nullable FailureAnalysis analyze(Throwable failure, ClassNotFoundException cause) {
    if (Stream.of(cause.getStackTrace())
        .noneMatch(it -> it.getClassName().startsWith("io.paceline."))) {
      // Ignore failures outside Paceline, because the application may use these libraries too.
      return null;
    }
    String missing = String.valueOf(cause.getMessage());
    if (DNS_PACKAGES.stream().noneMatch(missing::startsWith)) {
      return null;
    }
    return new FailureAnalysis(
        "Paceline is configured to use DNS or multicast DNS, but the class %s is missing."
            .formatted(missing),
        "Add the dependency io.paceline:paceline-dnssd-bridge.",
        cause);
  }
}
