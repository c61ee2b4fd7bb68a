package io.paceline.kubernetes;

import io.paceline.common.validation.DisplayText;

/** Why a pod is not registered as its annotations say. It becomes an event on the pod. */
record PodProblem(Pod pod, String reason, String message) {
  static final String INVALID = "InvalidAnnotation";
  static final String WARNING = "AnnotationWarning";
  static final String REFUSED = "RegistrationRefused";

  PodProblem {
    message = DisplayText.line(message);
  }
}
