/** Auto-configuration for Spring Boot: {@link QuorateProperties} lists the properties. */
@Api
@NullMarked
package io.quorate.spring;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
