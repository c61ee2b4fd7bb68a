package io.paceline.kubernetes;

import io.paceline.common.validation.DisplayText;

/** The reason that a pod is not registered as annotated. It is reported as a Kubernetes event. */
record PodProblem(Pod pod, String reason, String message) {
  static final String INVALID = "InvalidAnnotation";
  static final String WARNING = "AnnotationWarning";
  static final String REFUSED = "RegistrationRefused";

  PodProblem {
    message = DisplayText.line(message);
  }
}
