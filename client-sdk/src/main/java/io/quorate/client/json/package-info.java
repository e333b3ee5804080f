/** Keys and values as fields of JSON objects. */
@Internal
@NullMarked
package io.quorate.client.json;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
