package io.paceline.kubernetes;

import io.paceline.validation.DisplayText;

/** Why a pod is not registered as its annotations say. It becomes an event on the pod. */
record PodProblem(String namespace, String pod, String uid, String reason, String message) {
  static final String INVALID = "InvalidAnnotation";
  static final String REFUSED = "RegistrationRefused";

  static PodProblem of(AnnotatedPod pod, String reason, String message) {
    return new PodProblem(
        pod.namespace(), pod.name(), pod.uid(), reason, DisplayText.line(message));
  }
}
