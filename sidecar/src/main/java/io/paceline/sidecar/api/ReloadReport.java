package io.paceline.sidecar.api;

import java.util.List;

/**
 * The result of a reload, as messages for the operator.
 *
 * @param outcome what the agent read and applied, and which options need a restart
 * @param errors one message for each file that is invalid; the other files are applied anyway
 */
public record ReloadReport(List<String> outcome, List<String> errors) {}
