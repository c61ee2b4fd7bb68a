package io.paceline.http.internal.routing;

import io.paceline.catalog.Bytes;
import java.util.ArrayList;
import java.util.List;

/** Collects the chunks of a streamed response, as a client would receive them. */
public final class StreamedChunks {
  private StreamedChunks() {}

  public static List<String> of(HttpStream stream) {
    List<String> parts = new ArrayList<>();
    for (Bytes part = stream.poll(); part != null; part = stream.poll()) {
      parts.add(part.utf8());
    }
    return parts;
  }
}
