/** Sends requests to the regions that own their keys: messages, routes, retries and callbacks. */
@Internal
@NullMarked
package io.quorate.client.call;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
