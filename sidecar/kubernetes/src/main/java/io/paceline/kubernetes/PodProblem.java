package io.paceline.kubernetes;

import io.paceline.common.internal.validation.DisplayText;

/**
 * Describes why a pod could not be registered as its annotations specify. Problems are reported as
 * Kubernetes events.
 */
record PodProblem(Pod pod, String reason, String message) {
  static final String INVALID = "InvalidAnnotation";
  static final String WARNING = "AnnotationWarning";
  static final String REFUSED = "RegistrationRefused";

  PodProblem {
    message = DisplayText.line(message);
  }
}
