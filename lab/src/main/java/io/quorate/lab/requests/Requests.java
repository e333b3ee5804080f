package io.quorate.lab.requests;

import io.quorate.bench.generator.LoadGenerator.Request;
import io.quorate.bench.ycsb.AsyncStore;
import java.util.Optional;

/** The requests of one client of one system. Thread-safe. */
@FunctionalInterface
interface Requests {
  /** Returns nothing if the client has no such request. */
  Optional<Request> of(RequestKind kind);

  /** Returns the requests that every system has. */
  static Requests basic(AsyncStore store, RandomKeys keys) {
    return kind -> Optional.ofNullable(
        switch (kind) {
          case PUT ->
            random ->
                store.put(keys.key(random).unsafeArray(), keys.value(random).unsafeArray());
          case GET -> random -> store.get(keys.key(random).unsafeArray());
          case CONDITIONAL_PUT ->
            random -> {
              byte[] value = keys.value(random).unsafeArray();
              return store.tryModify(keys.key(random).unsafeArray(), _ -> value);
            };
          default -> null;
        });
  }
}
