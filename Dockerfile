# archlint for pipelines: docker build -t archlint . && docker run --rm -v "$PWD:/repository:ro" archlint check
FROM python:3.15-slim AS build
COPY . /source
RUN python -m pip wheel --no-cache-dir --wheel-dir /wheels "/source[rules]"

FROM python:3.15-slim
RUN --mount=type=bind,from=build,source=/wheels,target=/wheels \
    python -m pip install --no-cache-dir --no-index --find-links /wheels "archlint[rules]" \
    && apt-get update && apt-get install --yes --no-install-recommends git && rm -rf /var/lib/apt/lists/* \
    && git config --system --add safe.directory /repository
# Files of a mounted repository belong to others: nothing is written, so nobody in particular will do.
USER nobody
WORKDIR /repository
ENTRYPOINT ["archlint"]
CMD ["check"]
