package io.paceline.spring;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/**
 * Tells the user which dependency to add when a configured feature needs libraries that this
 * adapter does not include (ADR 21).
 */
@Order(0) // takes precedence over the generic StartupException analyzer
final class MissingPartAnalyzer extends AbstractFailureAnalyzer<ClassNotFoundException> {
  private record Part(String purpose, String remedy, List<String> packages) {}

  private static final List<Part> PARTS =
      List.of(
          new Part(
              "Consul or an agent",
              "Add the dependency io.paceline:paceline-consul-agentless.",
              List.of("com.google.gson.")),
          new Part(
              "DNS or multicast DNS",
              "Add the dependency io.paceline:paceline-dnssd-bridge.",
              List.of("org.xbill.DNS.", "javax.jmdns.")));

  @Override
  protected @Nullable FailureAnalysis analyze(Throwable failure, ClassNotFoundException cause) {
    if (Stream.of(cause.getStackTrace())
        .noneMatch(it -> it.getClassName().startsWith("io.paceline."))) {
      // Ignore failures outside Paceline, because the application may use these libraries too.
      return null;
    }
    String missing = String.valueOf(cause.getMessage());
    for (Part part : PARTS) {
      if (part.packages().stream().anyMatch(missing::startsWith)) {
        return new FailureAnalysis(
            "Paceline is configured to use %s, but the class %s is missing."
                .formatted(part.purpose(), missing),
            part.remedy(),
            cause);
      }
    }
    return null;
  }
}
