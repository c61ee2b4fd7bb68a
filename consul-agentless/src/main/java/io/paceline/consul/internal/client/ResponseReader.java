package io.paceline.consul.internal.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * Reads a streamed response from a Consul server. It may block.
 *
 * @param <T> the result
 */
@FunctionalInterface
public interface ResponseReader<T> {
  /**
   * Reads one response, regardless of its status.
   *
   * @param headers the headers, keyed by case-insensitive name, excluding hop-by-hop headers,
   *     Content-Length and Content-Encoding
   * @param body the decompressed body, which is valid only until this method returns and is closed
   *     by the caller
   */
  T read(int status, Map<String, String> headers, InputStream body) throws IOException;
}
