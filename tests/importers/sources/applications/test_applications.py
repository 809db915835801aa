"""The configuration of applications. Each expected figure is worked out from the documentation of its library."""

from __future__ import annotations

import datetime
import json
import subprocess
import sys
from pathlib import Path
from textwrap import dedent

import pytest

from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest
from archlint.queries.drafted import check_from
from tests.support.code_noise import EDITS

DB = "postgresql://shop:hunter2secret@db:5432/shop"


def compose(service: str = "", **variables: str) -> dict[str, str]:
    environment = json.dumps({"DATABASE_URL": DB, **variables}).replace("$", "$$")
    own = "".join(f"    {line}\n" for line in service.splitlines())
    web = f"  web:\n    build: .\n    ports: ['80:80']\n    environment: {environment}\n{own}"
    return {"compose.yaml": f"services:\n{web}  db: {{image: 'postgres:16'}}\n  stock: {{image: 'shop/stock:1'}}\n"}


def pod(container: dict, *others: dict, more: str = "") -> dict[str, str]:
    main = {"name": "web", "image": "registry.example.com/web:1", **container}
    volumes = [{"name": "files", "configMap": {"name": "files"}}]
    template = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [main, *others], "volumes": volumes}}
    spec = {"replicas": 3, "selector": {"matchLabels": {"app": "web"}}, "template": template}
    head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n"
    return {"deploy/web.yaml": f"{head}spec: {json.dumps(spec)}\n---\n{more}"}


def image(command: str, base: str = "scratch") -> dict[str, str]:
    return {"Dockerfile": f"FROM {base}\nWORKDIR /app\nCOPY . .\nCMD {command}\n"}


def python(command: str, *packages: str) -> dict[str, str]:
    return image(command) | {"requirements.txt": "\n".join(packages)}


def rails(command: str, puma: str = "6.4.2") -> dict[str, str]:
    gems = f"GEM\n  specs:\n    activerecord (7.1.3)\n    pg (1.5.4)\n    puma ({puma})\n    sidekiq (6.5.12)\n"
    return image(command) | {"Gemfile.lock": gems}


def spring(*starters: str, **resources: str) -> dict[str, str]:
    names = ("spring-boot-starter-web", "spring-boot-starter-jdbc", "postgresql", *starters)
    build = "dependencies {\n" + "".join(f'  implementation("org.example:{name}")\n' for name in names) + "}\n"
    files = {f"src/main/resources/{name.replace('_', '-')}.yml": dedent(text) for name, text in resources.items()}
    return image('["java", "-jar", "app.jar"]') | {"build.gradle.kts": build} | files


def node(source: str, *packages: str, base: str = "node:22") -> dict[str, str]:
    package = {
        "scripts": {"start": "NODE_ENV=production node app.js"},
        "dependencies": dict.fromkeys(packages, "^5.1.0"),
    }
    return image('["npm", "start"]', base) | {"package.json": json.dumps(package), "app.js": source}


def go(source: str, *modules: str) -> dict[str, str]:
    required = "".join(f"\t{module} v5.1.0\n" for module in modules)
    return image('["/server"]') | {"go.mod": f"module shop\n\nrequire (\n{required})\n", "main.go": source}


def proxy(name: str, target: str, text: str) -> dict[str, str]:
    web = f"  web:\n    image: {name}\n    ports: ['80:80']\n    volumes: ['./proxy.conf:{target}:ro']\n"
    return {"compose.yaml": f"services:\n{web}  stock: {{image: 'shop/stock:1'}}\n", "proxy.conf": dedent(text)}


POOL = "spring: {datasource: {hikari: {maximumPoolSize: %s}}}\n"
STOCK = {"STOCK_URL": "http://stock:8080"}
SECRET = {"envFrom": [{"secretRef": {"name": "web"}}]}
APACHE = 'var client = HttpClients.custom()%s.build(); var url = System.getenv("STOCK_URL");'
CLIENT = "httpx.Client(base_url=os.environ['STOCK_URL'])"


def redis_py(version: str, client: str) -> dict[str, str]:
    files = compose(REDIS_URL="redis://cache") | python("uvicorn app", f"redis=={version}")
    files["compose.yaml"] += "  cache: {image: 'redis:7'}\n"
    return files | {"app.py": f"import redis\nclient = {client}"}


PQ, OPEN = "github.com/lib/pq", 'db, _ := sql.Open("postgres", url)\ndb.SetMaxOpenConns(%s)\n'
PG = "const pool = new Pool({max: %s})"
KNEX = "knex({development: {pool: {max: 5}}, production: {%s}})"
PSYCOPG = f"from psycopg_pool import ConnectionPool\nConnectionPool('{DB}', min_size=6)"
FLASK = """db = SQLAlchemy(app.config.from_object(name))
class Testing: SQLALCHEMY_ENGINE_OPTIONS = {'pool_size': 1}
class Production: SQLALCHEMY_ENGINE_OPTIONS = {'pool_size': 15}
"""
ECTO = {
    "mix.exs": '[{:ecto_sql, "~> 3.10"}, {:postgrex, ">= 0.0.0"}]',
    "config/runtime.exs": 'pool_size: String.to_integer(System.get_env("SIZE") || "10")',
}
SUPERVISED = "[program:web]\ncommand=uvicorn app --workers 8\n[program:other]\ncommand=%s\n"
OBJECT = "class A:\n def __init__(self): self.base = URL\n def get(self): requests.get(self.base + '/x')"
TENACITY = "from tenacity import retry\n@retry(stop=stop_after_attempt(4))\ndef f(): requests.%s(URL)\n"
BACKOFF = "import backoff\n@backoff.on_exception(wait, OSError, max_tries=5)\ndef f(): requests.post(URL)"
RETRYABLE = 'c := retryablehttp.NewClient()\nc.Post(os.Getenv("STOCK_URL"), kind, body)'


def requests(source: str) -> dict[str, str]:
    return python("uvicorn app") | {"app.py": f"import os, requests\nURL = os.environ['STOCK_URL']\n{source}"}


CASES = {
    "flags of gunicorn outrank its variable, that its file, and that WEB_CONCURRENCY": (
        compose(GUNICORN_CMD_ARGS="--workers=3 --threads 2", WEB_CONCURRENCY="9")
        | python("gunicorn --threads 6 app:app", "gunicorn")
        | {"gunicorn.conf.py": "workers = 7\nkeepalive = 60 + 15\n"},
        {"processes": 3, "capacity.concurrency": 18, "idle_timeout": "75s", "timeout": None},
    ),
    "a file of gunicorn that counts processors": (
        compose()
        | python("gunicorn -c conf/server.py app:app", "gunicorn")
        | {"conf/server.py": "import multiprocessing as mp\nworkers = mp.cpu_count() * 2 + 1\n"},
        {"processes": None, "processes_per_core": 2, "capacity.concurrency": None, "timeout": "30s"},
    ),
    "a file of gunicorn that is not in the repository hides the defaults": (
        compose() | python("gunicorn -c /etc/gunicorn.py -w 2 app:app", "gunicorn"),
        {"processes": 2, "capacity.concurrency": None, "idle_timeout": None},
    ),
    "a server that is only installed": (
        compose() | python("python worker.py", "gunicorn", "uvicorn", "celery"),
        {"capacity.concurrency": None, "idle_timeout": None, "processes_per_core": None},
    ),
    "a script that chooses by its argument": (
        compose("command: [api]", WORKERS="5")
        | python("[]", "gunicorn", "celery")
        | {
            "Dockerfile": 'FROM python\nCOPY docker/entry /usr/bin/\nENTRYPOINT ["/usr/bin/entry"]\n',
            "docker/entry": dedent("""\
                #!/usr/bin/env bash
                serve() {
                  exec gunicorn -w "${WORKERS:-2}" --threads=${THREADS:-3} app:app  # the usual way
                }
                case "$1" in
                  worker) exec celery -A app worker -c 8 ;;
                  web|api)
                    serve ;;
                  *) exec "$@" ;;
                esac
                """),
        },
        {"processes": 5, "capacity.concurrency": 15},
    ),
    "a script whose condition the files do not decide": (
        compose()
        | python("./run.sh", "gunicorn")
        | {"run.sh": "if [ -f /big ]; then\n  exec gunicorn -w 9 app\nfi\nexec gunicorn -w 2 app\n"},
        {"processes": None, "capacity.concurrency": None},
    ),
    "a script with a condition on a variable, and nproc": (
        compose(MODE="live")
        | python("sh run.sh", "uvicorn")
        | {
            "run.sh": 'if [ "$MODE" = dev ] || [ -n "$DEBUG" ]; then\n uvicorn app --reload\nelse\n'
            " N=$((2 * $(nproc) + 1))\n uvicorn app --workers $N --timeout-keep-alive 90\nfi\n"
        },
        {"processes_per_core": 2, "idle_timeout": "90s"},
    ),
    "files with a byte order mark and CRLF": (
        compose()
        | python('["uwsgi", "web.ini"]', "uWSGI==2.0.28\r")
        | {"web.ini": "\ufeff[uwsgi]\r\nworkers = 3 ; for now\r\nthreads = 2\r\nharakiri = 20\r\n"},
        {"processes": 3, "capacity.concurrency": 6, "timeout": "20s"},
    ),
    "a proxy in the pod takes the connections": (
        pod({}, {"name": "front", "image": "nginx:1.27"}) | python("uvicorn app --workers 2", "uvicorn"),
        {"processes": 2, "idle_timeout": None},
    ),
    "a ConfigMap that is missing may set the variable": (
        pod({"envFrom": [{"configMapRef": {"name": "elsewhere"}}]})
        | python("uvicorn app --workers ${N:-4}", "uvicorn"),
        {"processes": None},
    ),
    "a mounted file replaces that of the image": (
        pod(
            {"volumeMounts": [{"name": "files", "mountPath": "/app/gunicorn.conf.py", "subPath": "conf"}]},
            more="apiVersion: v1\nkind: ConfigMap\nmetadata: {name: files}\ndata:\n  conf: |\n    workers = 6\n",
        )
        | python("gunicorn app", "gunicorn")
        | {"gunicorn.conf.py": "workers = 2\n"},
        {"processes": 6, "capacity.concurrency": 6},
    ),
    "SQLAlchemy by constants of another module": (
        compose(POOL="8")
        | python("uvicorn app", "sqlalchemy[asyncio]>=2", "asyncpg")
        | {
            "shop/config.py": "import os\nSIZE = int(os.environ.get('POOL', 3))\n",
            "shop/db.py": "import sqlalchemy.ext.asyncio as sa\nfrom .config import SIZE\n"
            "def make(url):\n    return sa.create_async_engine(url, pool_size=SIZE, pool_recycle=300)\n",
            "tests/test_db.py": "create_engine('sqlite://', pool_size=1)\n",
        },
        {"db.pool.size": 18, "db.connections.lifetime": "5m"},
    ),
    "SQLAlchemy with options that are not understood": (
        compose()
        | python("uvicorn app", "sqlalchemy", "psycopg")
        | {"db.py": "from sqlalchemy import create_engine\nengine = create_engine(URL, **options())\n"},
        {"db.pool": None},
    ),
    "SQLAlchemy without a pool": (
        compose()
        | python("uvicorn app", "sqlalchemy", "psycopg")
        | {"db.py": "from sqlalchemy import create_engine, pool\ne = create_engine(URL, poolclass=pool.NullPool)\n"},
        {"db.pool": "none"},
    ),
    "Django with a pool in the settings of production": (
        compose(DJANGO_SETTINGS_MODULE="shop.settings.live")
        | python("gunicorn shop.wsgi", "Django~=5.1", "psycopg[pool]")
        | {
            "shop/settings/base.py": "DATABASES = {'default': {'ENGINE': 'django.db.backends.postgresql'}}\n",
            "shop/settings/live.py": "from .base import *\n"
            "DATABASES['default']['OPTIONS'] = {'pool': {'max_size': 7}}\n",
        },
        {"db.pool.size": 7},
    ),
    "Celery with threads, configured by Django": (
        compose(DJANGO_SETTINGS_MODULE="shop.settings")
        | python("celery -A shop worker -P threads", "celery", "django")
        | {
            "shop/settings.py": "CELERY_WORKER_CONCURRENCY = 12\nCELERY_TASK_TIME_LIMIT = 30 * 60\n",
            "shop/celery.py": "from celery import Celery\napp = Celery('shop')\n"
            "app.config_from_object('django.conf:settings', namespace='CELERY')\n",
        },
        {"processes_per_core": None, "capacity.concurrency": 12, "timeout": "30m"},
    ),
    "Celery that is configured by something unknown": (
        compose()
        | python("celery -A app worker", "celery")
        | {"app.py": "from celery import Celery\napp = Celery()\napp.conf.update(read('config.yaml'))\n"},
        {"processes_per_core": None, "capacity.concurrency": None},
    ),
    "Celery that scales itself": (
        compose() | python("celery -A app worker --autoscale 8,2", "celery") | {"app.py": "app = Celery()\n"},
        {"processes_per_core": None, "processes": 8, "capacity.concurrency": 8},
    ),
    **{
        f"the size of a pool {name}": (compose(SIZE="40") | files, {"db.pool.size": size})
        for name, files, size in (
            ("by a helper", go(OPEN % 'getEnvInt("SIZE", 25)', PQ), 40),
            ("by the default of a helper", go(OPEN % 'getEnvInt("OTHER", 25)', PQ), 25),
            ("by Atoi", go('n, _ := strconv.Atoi(os.Getenv("SIZE"))\n' + OPEN % "n", PQ), 40),
            ("with a fallback", go("n, err := f()\nif err != nil {\nn = 9\n}\n" + OPEN % "n", PQ), None),
            ("by a tag", go(OPEN % "cfg.Most", PQ) | {"config.go": 'Most int `env:"SIZE" envDefault:"5"`'}, 40),
            ("in another module", node(PG % "config.most", "pg") | {"config.js": "x = {\nmost: 7 * 2,\n}"}, 14),
            ("in two modules", node(PG % "config.n", "pg") | {"config/a.js": "n: 1", "config/b.js": "n: 2"}, None),
            ("that a file may replace", go(OPEN % "cfg.N", PQ) | {"config.go": "N: 9,\nyaml.Unmarshal(b, &c)"}, None),
            ("of any object", node(PG % "plan.most", "pg") | {"config.js": "most: 7"}, None),
            ("from a schema", node(PG % "env.SIZE", "pg"), 40),
            ("taken apart", node("const { SIZE = 3, X } = process.env\n" + PG % "+SIZE", "pg"), 40),
            ("by Nest", node(PG % "configService.get<number>('SIZE', 10)", "pg"), 40),
            ("by a condition", node(PG % "process.env.SIZE === '40' ? 30 : 5", "pg"), 30),
            ("in typed options", node("const own: PoolConfig = {max: 8}\nnew Pool(own)", "pg"), 8),
            ("of pg-promise", node("const db = pgp({max: 8})", "pg-promise"), 8),
            ("of production", node(KNEX % "pool: {max: 30}", "knex", "pg"), 30),
            ("of development alone", node(KNEX % "client: 'pg'", "knex", "pg"), None),
            ("of Postgres.js", node("const sql = postgres(process.env.DATABASE_URL, {max: 12})", "postgres"), 12),
            ("of psycopg", python("uvicorn a") | {"a.py": PSYCOPG}, 6),
            ("of psycopg2", python("uvicorn a", "psycopg2") | {"a.py": "ThreadedConnectionPool(1, 30)"}, 30),
            ("that Flask loads", python("gunicorn a", "flask-sqlalchemy", "psycopg2") | {"a.py": FLASK}, 25),
            ("of Ecto", image("bin/server") | ECTO, 40),
        )
    },
    "properties in SPRING_APPLICATION_JSON": (
        compose(SPRING_APPLICATION_JSON='{"spring": {"datasource.hikari.maximumPoolSize": 4}}')
        | spring(application=POOL % 9),
        {"db.pool.size": 4},
    ),
    "the connection string of appsettings": (
        {"compose.yaml": "services: {web: {build: .}, db: {image: 'mysql:8.4'}}"}
        | image("dotnet Web.dll")
        | {
            "Web.csproj": '<PackageReference Include="MySqlConnector" />',
            "appsettings.json": '{"ConnectionStrings": {"Shop": "Server=localhost;Database=shop"}}',
            "appsettings.Production.json": '{"ConnectionStrings": {"Shop": "Server=db;Database=s;MaxPoolSize=60"}}',
        },
        {"db.pool.size": 60},
    ),
    **{
        f"processes {name}": (compose() | files, {"processes": count, "processes_per_core": per_core})
        for name, files, count, per_core in (
            ("of PM2", node("", "pg") | image("pm2-runtime app.js -i 4"), 4, None),
            ("of PM2 on each processor", node("", "pg") | image("pm2-runtime app.js -i max"), None, 1),
            ("of a cluster", node("for (let n = os.cpus().length; n--;) cluster.fork()"), None, 1),
            ("of no cluster", node("log(os.cpus().length)"), None, None),
            ("behind dockerize", python("dockerize -wait tcp://db:5432 granian --workers 6 app"), 6, None),
            ("in YAML", python("uwsgi --yaml u.yaml", "uwsgi") | {"u.yaml": "uwsgi:\n  processes: 6\n"}, 6, None),
            ("of Supervisor", python("supervisord -c s.conf") | {"s.conf": SUPERVISED % "nginx"}, 8, None),
            ("beside a worker", python("supervisord -c s.conf") | {"s.conf": SUPERVISED % "rq worker"}, None, None),
        )
    },
    "an address in appsettings": (
        {"compose.yaml": "services: {web: {build: .}, stock: {image: 'shop/stock:1'}}"}
        | image("dotnet Web.dll")
        | {
            "Web.csproj": "<Project />",
            "appsettings.json": '{"Stock": {"Url": "http://stock"}}',
            "Program.cs": 'AddHttpClient(Of["Stock:Url"]).AddPolicyHandler(GetRetry());\n'
            "x.WaitAndRetryAsync(6, n => Wait(n)); client.PostAsync(a);",
        },
        {"stock.retries.attempts": 7, "stock.access": "write"},
    ),
    "a module that starts Uvicorn": (
        compose() | python("python -m app", "uvicorn") | {"app.py": "import uvicorn\nuvicorn.run(app, workers=3)"},
        {"processes": 3},
    ),
    "the time limit of a task that is acknowledged late": (
        compose()
        | python("celery -A app worker", "celery")
        | {"app.py": "app = Celery()\napp.task(acks_late=True, time_limit=timedelta(hours=2).total_seconds())(f)"},
        {"timeout": "2h"},
    ),
    "an image that starts Node itself": (
        compose() | node("app.listen(80)", "express") | image('["app.js"]', "gcr.io/distroless/nodejs22-debian12"),
        {"idle_timeout": "5s"},
    ),
    "at least two processes, and one for each processor": (
        compose() | python("gunicorn a") | {"gunicorn.conf.py": "import os\nworkers = max(2, os.cpu_count())"},
        {"processes_per_core": 1},
    ),
    "an idle timeout that is assigned later": (
        compose() | go("s := http.Server{ReadTimeout: time.Second}\ns.IdleTimeout = 2 * time.Minute"),
        {"idle_timeout": "2m"},
    ),
    "a server of Node without a framework": (
        compose() | node("http.createServer(answer).listen(80)"),
        {"idle_timeout": "5s"},
    ),
    **{
        f"a request {name}": (compose(**STOCK) | files, expected)
        for name, files, expected in (
            ("of a session", requests("s = requests.Session()\ns.get(URL)"), {"stock.timeout": "none"}),
            ("of an adapter", requests("s = requests.Session()\ns.mount(a)\ns.get(URL)"), {"stock.timeout": None}),
            ("in a block", requests("with requests.Session() as s: s.get(URL)"), {"stock.timeout": "none"}),
            ("of an object", requests(OBJECT), {"stock.timeout": "none"}),
            ("in Tenacity", requests(TENACITY % "post"), {"stock.retries.attempts": 4, "stock.access": "write"}),
            ("beside Tenacity", requests(TENACITY % "get" + "requests.post(URL)"), {"stock.access": None}),
            ("in backoff", requests(BACKOFF), {"stock.retries.attempts": 5, "stock.access": "write"}),
            ("of retryablehttp", go(RETRYABLE, "github.com/hashicorp/go-retryablehttp"), {"stock.access": "write"}),
        )
    },
    "the last stage is for developers": (
        compose()
        | python("", "uvicorn")
        | {
            "Dockerfile": "FROM python AS run\nCMD uvicorn app --workers 3\nFROM run AS dev\nCMD uvicorn app --reload\n"
        },
        {"processes": 3},
    ),
    "requests with a pair of timeouts and an f-string": (
        compose(**STOCK)
        | python("uvicorn app", "requests")
        | {
            "app.py": "import os, requests as http\nimport requests\nBASE = os.getenv('STOCK_URL')\n"
            "def item(id):\n    url = f'{BASE}/items/{id}'\n    return http.get(url, timeout=(2, 7))\n"
        },
        {"stock.timeout": "7s"},
    ),
    "requests whose arguments come from elsewhere": (
        compose(**STOCK)
        | python("uvicorn app", "requests")
        | {"app.py": "import os\nimport requests\ndef f(**kw):\n    requests.get(os.environ['STOCK_URL'], **kw)\n"},
        {"stock.timeout": None},
    ),
    "the file of Puma as Rails 7.1 writes it": (
        compose(RAILS_MAX_THREADS="4", WEB_CONCURRENCY="3")
        | rails("./bin/rails server", puma="7.0.4")
        | {
            "config/puma.rb": dedent("""\
                most = ENV.fetch("RAILS_MAX_THREADS") { 5 }
                least = ENV.fetch("RAILS_MIN_THREADS") { most }
                threads least, most
                if ENV["RAILS_ENV"] == "production"
                  count = Integer(ENV.fetch("WEB_CONCURRENCY") { Concurrent.physical_processor_count })
                  workers count if count > 1
                end
                on_worker_boot do
                  threads 1, 1 if false
                end
                """),
            "config/database.yml": "production:\n  primary:\n    adapter: postgresql\n"
            "    pool: <%= (ENV['DB_POOL'] || ENV['RAILS_MAX_THREADS']).to_i + 1 %>\n  cache:\n    adapter: sqlite3\n",
        },
        {"processes": 3, "capacity.concurrency": 12, "idle_timeout": "65s", "db.pool.size": 5},
    ),
    "the section of Sidekiq's environment, and a pool in the address": (
        compose(DATABASE_URL=f"{DB}?pool=9")
        | rails("bundle exec sidekiq -C config/jobs.yml")
        | {
            "config/jobs.yml": ":concurrency: 2\nproduction:\n  :concurrency: <%= ENV.fetch('JOBS', 14) %>\n",
            "config/database.yml": "production: {adapter: postgresql, pool: 3}\n",
        },
        {"capacity.concurrency": 14, "db.pool.size": 9},
    ),
    "Sidekiq's default by its version; SQLite is no store": (
        compose(DATABASE_URL="") | rails("sidekiq") | {"config/database.yml": "production: {adapter: sqlite3}\n"},
        {"capacity.concurrency": 10, "db.pool": None},
    ),
    "a document for a profile, a group of profiles and -D": (
        compose(JAVA_TOOL_OPTIONS="-Dspring.profiles.active=live -Dserver.tomcat.threads.max=40")
        | spring(
            application=f"spring.profiles.group.live: [cloud]\n{POOL % 4}---\n"
            f"spring.config.activate.on-profile: cloud\n{POOL % 22}---\n"
            f"spring.config.activate.on-profile: '!live'\n{POOL % 1}"
        ),
        {"capacity.concurrency": 40, "db.pool.size": 22},
    ),
    "a variable by its relaxed name; virtual threads have no limit": (
        compose(SPRING_DATASOURCE_HIKARI_MAXIMUMPOOLSIZE="33")
        | spring(application=f"{POOL % 4}spring.threads.virtual.enabled: true\nversion: @project.version@\n"),
        {"capacity.concurrency": None, "db.pool.size": 33},
    ),
    "a configuration server hides the files": (
        compose() | spring("spring-cloud-starter-config", application=POOL % 4),
        {"capacity.concurrency": None, "db.pool": None},
    ),
    "a profile from a Secret hides what any profile sets": (
        pod({"env": [{"name": "SPRING_PROFILES_ACTIVE", "valueFrom": {"secretKeyRef": {"name": "a", "key": "b"}}}]})
        | spring(application="server.tomcat.threads.max: 30\n", application_big="server.tomcat.threads.max: 90\n"),
        {"capacity.concurrency": None},
    ),
    "a data source that is built in code has no default": (
        compose() | spring() | {"src/main/java/shop/test/Db.java": "class Db { HikariDataSource source; }"},
        {"db.pool": None, "capacity.concurrency": 200},
    ),
    "a gateway that retries POST": (
        compose()
        | spring(
            "spring-cloud-starter-gateway",
            application="""\
            spring.cloud.gateway:
              routes:
                - uri: lb://stock
                  metadata: {response-timeout: 2500}
                  filters: [StripPrefix=1, {name: Retry, args: {retries: 2, methods: [GET, POST]}}]
              httpclient.response-timeout: 9s
            """,
        ),
        {"stock.timeout": "2500ms", "stock.retries.attempts": 3, "stock.access": "write"},
    ),
    "Express by npm start, with a constant": (
        compose() | node("const IDLE = 61 * 1000;\napp.listen(80).keepAliveTimeout = IDLE + 1000;\n", "express"),
        {"idle_timeout": "62s"},
    ),
    "Next.js, standalone": (compose() | node("", "next"), {"idle_timeout": "5s"}),
    "Next.js with its variable": (compose(KEEP_ALIVE_TIMEOUT="65000") | node("", "next"), {"idle_timeout": "65s"}),
    "Next.js in a server of one's own": (
        compose() | node("createServer(handle).listen(80).keepAliveTimeout = 65000\n", "next"),
        {"idle_timeout": None},
    ),
    "Node of a version that is not known": (
        compose() | node("app.listen(80)\n", "express", base="node:lts"),
        {"idle_timeout": None},
    ),
    "node-postgres": (
        compose(POOL="25")
        | node("const pool = new Pool({\n  max: parseInt(process.env.POOL ?? '4', 10),\n  ssl: true,\n})\n", "pg"),
        {"db.pool.size": 25},
    ),
    "node-postgres with options from elsewhere": (
        compose() | node("const pool = new Pool({ ...config.db })\n", "pg"),
        {"db.pool": None},
    ),
    "Prisma's limit in the address": (
        compose(DATABASE_URL=f"{DB}?schema=a&connection_limit=17") | node("new PrismaClient()", "@prisma/client"),
        {"db.pool.size": 17},
    ),
    "axios-retry repeats a POST": (
        compose(**STOCK)
        | node("axiosRetry(axios, { retries: 2 })\naxios.post(process.env.STOCK_URL)\n", "axios", "axios-retry"),
        {"stock.retries.attempts": 3, "stock.access": "write", "stock.timeout": None},
    ),
    "Go with a limit and a ReadTimeout": (
        compose()
        | go(
            'db, _ := sql.Open("pgx", url)\ndb.SetMaxOpenConns(20)\n'
            "s := &http.Server{\n\tReadTimeout: 5 * time.Second,\n}\n",
            "github.com/lib/pq",
        ),
        {"db.pool.size": 20, "db.pool.bounded": None, "idle_timeout": "5s"},
    ),
    "Go with a limit that is not understood": (
        compose() | go("sql.Open(a, b)\ndb.SetMaxOpenConns(cfg.Max)\n", "github.com/lib/pq"),
        {"db.pool": None},
    ),
    "Npgsql's connection string": (
        compose(DATABASE_URL="", ConnectionStrings__Shop="Host=db;Password=hunter2secret;Maximum Pool Size=40")
        | image('["dotnet", "Shop.dll"]')
        | {"Shop.csproj": '<Project><PackageReference Include="Npgsql" Version="9.0.1" /></Project>'},
        {"db.pool.size": 40},
    ),
    "of two clients of .NET, only the other one has the handler": (
        compose(**STOCK, MAIL_URL="http://mail.example.net")
        | image('["dotnet", "Shop.dll"]')
        | {
            "Shop.csproj": "<Project />",
            "Program.cs": 's.AddHttpClient("a", c => c.BaseAddress = new(C["STOCK_URL"]));\n'
            's.AddHttpClient("b", c => c.BaseAddress = new(C["MAIL_URL"])).AddStandardResilienceHandler();\n',
        },
        {"stock.retries": None},
    ),
    "uWSGI by variables, behind a wrapper that waits": (
        compose(UWSGI_PROCESSES="6", UWSGI_THREADS="2")
        | python('["dumb-init", "--", "./wait-for", "db:5432", "--", "uwsgi", "--http", ":80"]', "uwsgi"),
        {"processes": 6, "capacity.concurrency": 12},
    ),
    "arguments of the build, and a script with an array and a document": (
        compose()
        | python("", "gunicorn")
        | {
            "Dockerfile": "ARG V=3\nFROM python:$V\nARG N=7\nENV A=1 \\\n  # workers\n  WORKERS=${N}\n"
            "COPY --chmod=755 bin/start /start\nCMD /start\n",
            "bin/start": "#!/bin/bash\npython <<END\nif x:\n  exit(1)\nEND\nuntil pg_isready; do sleep 1; done\n"
            ': "${THREADS:=3}"\n>&2 echo "up; running"\nexec gunicorn app \\\n'
            '  -w $WORKERS --threads "$THREADS" 2>&1\n',
        },
        {"processes": 7, "capacity.concurrency": 21},
    ),
    "unquoted defaults of an empty variable and of one with two words": (
        compose()
        | python("", "gunicorn")
        | {
            "Dockerfile": 'FROM python\nENV OPTIONS="-w 5"\nCOPY run.sh /\nCMD /run.sh\n',
            "run.sh": ": ${EXTRA:=}\n: ${OPTIONS:=-w2}\nexec gunicorn $EXTRA $OPTIONS app\n",
        },
        {"processes": 5},
    ),
    "an entrypoint in the form of a shell, with an empty array": (
        compose()
        | python("", "gunicorn")
        | {
            "Dockerfile": 'FROM python\nCOPY run.sh /\nENTRYPOINT /run.sh $0 $@\nCMD ["gunicorn", "-w5", "app"]\n',
            "run.sh": 'PRE=()\nif [[ "$1" == cli ]]\nthen\n  PRE=( uv run )\nfi\nexec "${PRE[@]}" "$@"\n',
        },
        {"processes": 5},
    ),
    "a branch of Puma's file that the files do not decide": (
        compose()
        | rails("puma")
        | {"config/puma.rb": 'threads 2, 8\nif File.exist?("/big")\n  workers 6\nelse\n  workers 2\nend\n'},
        {"processes": None, "capacity.concurrency": None},
    ),
    "a pool under a condition of ERB": (
        compose()
        | rails("sidekiq -c 9")
        | {
            "config/database.yml": "production:\n  adapter: postgresql\n"
            "<% if Sidekiq.server? %>\n  pool: 20\n<% else %>\n  pool: 2\n<% end %>\n"
        },
        {"db.pool": None},
    ),
    "a pool by a choice in one line": (
        compose()
        | rails("sidekiq -c 9")
        | {"config/database.yml": "production:\n  adapter: postgresql\n  pool: <%= Sidekiq.server? ? 20 : 2 %>\n"},
        {"db.pool": None},
    ),
    "Flask-SQLAlchemy with its options in a class": (
        compose()
        | python("gunicorn app", "Flask-SQLAlchemy", "psycopg2")
        | {
            "app.py": "db = SQLAlchemy()\nclass Config:\n    SQLALCHEMY_ENGINE_OPTIONS = {'pool_size': 40}\n",
        },
        {"db.pool": None},
    ),
    "Quarkus by its profile": (
        compose()
        | image('["java", "-jar", "quarkus-run.jar"]')
        | {
            "pom.xml": "<dependency><artifactId>quarkus-jdbc-postgresql</artifactId></dependency>",
            "src/main/resources/application.properties": "quarkus.datasource.jdbc.max-size=4\n"
            "%prod.quarkus.datasource.jdbc.max-size=${POOL:36}\n%dev.quarkus.datasource.jdbc.max-size=1\n",
        },
        {"db.pool.size": 36},
    ),
    "a mounted file of Spring outranks that in the jar": (
        pod(
            {"volumeMounts": [{"name": "files", "mountPath": "/app/config"}]},
            more="apiVersion: v1\nkind: ConfigMap\nmetadata: {name: files}\n"
            "data:\n  application.yaml: |\n    server:\n      tomcat.threads.max: 64\n",
        )
        | spring(application="server.tomcat.threads.max: 30\n"),
        {"capacity.concurrency": 64},
    ),
    "Feign without Spring retries by default": (
        compose(**STOCK)
        | image('["java", "-jar", "app.jar"]')
        | {
            "pom.xml": "<dependency><artifactId>feign-core</artifactId></dependency>",
            "src/main/java/Stock.java": 'interface Stock { @RequestLine("POST /take") void take(); }\n'
            'Stock stock = Feign.builder().target(Stock.class, System.getenv("STOCK_URL"));\n',
        },
        {"stock.retries.attempts": 5, "stock.access": "write"},
    ),
    "Knex": (
        compose() | node("module.exports = require('knex')({ client: 'pg', pool: { min: 2, max: 30 } })", "knex", "pg"),
        {"db.pool.size": 30},
    ),
    "PHP-FPM": (
        compose()
        | {
            "Dockerfile": "FROM php:8.3-fpm\nCOPY docker/www.conf /usr/local/etc/php-fpm.d/\n",
            "docker/www.conf": "[www]\npm.max_children = 30\n",
            "composer.json": "{}",
        },
        {"processes": 30, "capacity.concurrency": 30},
    ),
    "a template of nginx: the location outranks the server": (
        proxy(
            "nginx:1.27",
            "/etc/nginx/templates/default.conf.template",
            """\
            upstream app { server stock:80; keepalive 8; keepalive_timeout 30s; }
            server {
              proxy_read_timeout 90;  # seconds
              location / { proxy_http_version 1.1; proxy_read_timeout 2m; proxy_pass http://app; }
            }
            """,
        ),
        {"stock.timeout": "2m", "stock.connections.idle_timeout": "30s", "stock.retries": None},
    ),
    "locations of nginx that differ": (
        proxy(
            "nginx",
            "/etc/nginx/conf.d/app.conf",
            "server { location / { uwsgi_pass stock:80; } location /a { uwsgi_pass stock:80; uwsgi_read_timeout 5; } }",
        ),
        {"stock.timeout": None},
    ),
    "HAProxy repeats writes after a timeout": (
        proxy(
            "haproxy:2.9",
            "/usr/local/etc/haproxy/haproxy.cfg",
            "defaults\n timeout server 30s\n retries 2\n"
            "backend app\n retry-on response-timeout\n server a stock:80 check\n",
        ),
        {"stock.timeout": "30s", "stock.retries.attempts": 3, "stock.retries.on": ["timeout"], "stock.access": "write"},
    ),
    "Caddy": (
        proxy(
            "caddy:2",
            "/etc/caddy/Caddyfile",
            "{$HOST} {\n reverse_proxy /api/* stock:80 {\n  transport http {\n"
            "   response_header_timeout 8s\n  }\n }\n}\n",
        ),
        {"stock.timeout": "8s", "stock.connections.idle_timeout": "2m"},
    ),
    "a task of ECS": (
        python("gunicorn app --threads 2", "gunicorn")
        | {
            "main.tf": """
            resource "aws_ecs_task_definition" "web" {
              container_definitions = jsonencode([{
                name = "web", image = "shop/web:1", environment = [{ name = "WEB_CONCURRENCY", value = "3" }]
              }])
            }
            resource "aws_ecs_service" "web" {
              name            = "web"
              desired_count   = 2
              task_definition = aws_ecs_task_definition.web.arn
            }
            """
        },
        {"processes": 3, "capacity.concurrency": 6},
    ),
    "a function of SAM": (
        {
            "template.yaml": """\
Transform: AWS::Serverless-2016-10-31
Resources:
  Db: {Type: "AWS::RDS::DBInstance", Properties: {Engine: postgres}}
  Web:
    Type: AWS::Serverless::Function
    Properties: {CodeUri: web/, Environment: {Variables: {DB_HOST: !GetAtt Db.Endpoint.Address}}}
""",
            "web/package.json": '{"dependencies": {"pg": "8.11.0"}}',
            "web/index.mjs": "const pool = new pg.Pool({ host: process.env.DB_HOST })\n",
        },
        {"db.pool.size": 10, "capacity.concurrency": 1},
    ),
    "a Procfile on Cloud Foundry": (
        {
            "manifest.yml": "applications:\n- {name: web, instances: 2, memory: 1G}\n",
            "Procfile": "web: gunicorn -w 3 app\n",
            "requirements.txt": "gunicorn\n",
        },
        {"processes": 3},
    ),
    "an image that a Helm chart leaves to the pipeline": (
        {
            "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
            "chart/values.yaml": "workers: 4\n",
            "chart/templates/web.yaml": pod({"image": "IMAGE", "env": [{"name": "WEB_CONCURRENCY", "value": "N"}]})[
                "deploy/web.yaml"
            ]
            .replace("IMAGE", "{{ .Values.repository }}:{{ .Values.tag }}")
            .replace('"N"', '"{{ .Values.workers }}"'),
        }
        | python("uvicorn app", "uvicorn"),
        {"processes": 4},
    ),
    "two images, of which the root may build either": (
        pod({"image": "shop/one:1"}, more=pod({"image": "shop/two:1"})["deploy/web.yaml"].replace("web", "other"))
        | python("uvicorn app --workers 4", "uvicorn"),
        {"processes": None},
    ),
}


def feign(*starters: str, url: str = "", more: str = "") -> dict[str, str]:
    client = f"""{more}
@FeignClient(name = "stock"{url})
public interface Stock {{
  @GetMapping("/items")
  Items list();

  @PostMapping("/holds")
  void hold(Hold hold);
}}
"""
    return spring("spring-cloud-starter-openfeign", *starters) | {"src/main/java/Stock.java": client}


def caller(annotation: str, method: str) -> dict[str, str]:
    body = f"  private final Stock stock;\n\n  {annotation}\n  public void buy() {{\n    stock.{method}();\n  }}\n"
    return {"src/main/java/Cart.java": f"@EnableRetry\nclass Cart {{\n{body}}}\n"}


def traefik(labels: dict[str, str], *flags: str) -> dict[str, str]:
    web = json.dumps({"image": "traefik:v3.1", "ports": ["80:80"], "command": ["--providers.docker", *flags]})
    stock = json.dumps({"image": "shop/stock:1", "labels": {f"traefik.http.{k}": v for k, v in labels.items()}})
    return {"compose.yaml": f"services:\n  web: {web}\n  stock: {stock}\n"}


RETRYER = "@Configuration\nclass Feign {\n  int TRIES = 4;\n  Retryer r = new Retryer.Default(%s);\n}"
ENGINE = "from sqlalchemy import create_engine\n%s\nengine = create_engine(url, pool_size=%s, max_overflow=0)\n"
SETTINGS = "from pydantic_settings import BaseSettings\nclass Settings(BaseSettings):\n    %s\n    pool: int = 7\n"
METHODS = '{"methodConfig": [{"name": [%s], "timeout": "2s", "retryPolicy": {"maxAttempts": %d, "retryableStatusCodes": ["UNAVAILABLE"]}}]}'  # noqa: E501

CASES |= {
    "a named client has the default timeout, and no retries": (
        compose() | feign(),
        {"stock.timeout": "1m", "stock.retries": None},
    ),
    "options in the source hide the default timeout": (
        compose() | feign() | {"src/main/java/Feign.java": "new Request.Options(a, b)"},
        {"stock.timeout": None},
    ),
    "four handlers around one method": (
        compose()
        | feign("spring-retry", "resilience4j-spring-boot3", more='@Retry(name = "stock")')
        | caller("@Retryable(maxAttempts = 5)", "hold")
        | {"src/main/java/Feign.java": RETRYER % "100, 1000, TRIES"},
        {"stock.retries.attempts": 5, "stock.retries.layers": [{"attempts": 2}, {"attempts": 3}, {"attempts": 4}]},
    ),
    "a client with an address has no load balancer": (
        compose() | feign("spring-retry", url=', url = "http://stock"') | {"src/main/java/Feign.java": RETRYER % ""},
        {"stock.retries.attempts": 5, "stock.retries.layers": None, "stock.access": "write"},
    ),
    "a write that has a key": (
        compose() | feign(more='@Headers("Idempotency-Key: {key}")') | {"src/main/java/Feign.java": RETRYER % ""},
        {"stock.retries.attempts": 5, "stock.access": None},
    ),
    "a database.yml without production leaves the default pool": (
        compose() | rails("puma") | {"config/database.yml": "development:\n  adapter: postgresql\n  pool: 9\n"},
        {"db.pool.size": 5},
    ),
    "an image whose tag starts with the name of its workload": (
        pod(
            {"image": "shop/web:web-7"},
            more=pod({"image": "shop/IMAGE:7"})["deploy/web.yaml"].replace("web", "api").replace("IMAGE", "web"),
        )
        | python("uvicorn app --workers 4", "uvicorn"),
        {"processes": None},
    ),
    "a time limiter in the place of the default timeout": (
        compose() | feign("resilience4j-spring-boot3", more='@TimeLimiter(name = "stock")'),
        {"stock.timeout": "1s"},
    ),
    "options of Faraday on several lines": (
        compose(**STOCK)
        | rails("puma")
        | {
            "lib/stock.rb": "Faraday.new(ENV['STOCK_URL']) do |f|\n  f.request :retry, max: 3,\n"
            "    backoff_factor: 2,\n    methods: Retry::METHODS + [:post]\nend\n"
        },
        {"stock.retries.attempts": 4, "stock.retries.backoff": "exponential", "stock.access": "write"},
    ),
    "options of Faraday from a method": (
        compose(**STOCK)
        | rails("puma")
        | {
            "lib/stock.rb": "Faraday.new(ENV['STOCK_URL']) do |f|\n  f.request :retry, options\nend\n"
            "def options\n  {\n    max: 5,\n    methods: %i[get post],\n  }\nend\n"
        },
        {"stock.retries.attempts": 6, "stock.access": "write"},
    ),
    "the defaults of an SDK": (
        {
            "template.yaml": dedent("""\
                Transform: AWS::Serverless-2016-10-31
                Resources:
                  Db: {Type: AWS::Serverless::SimpleTable}
                  Web:
                    Type: AWS::Serverless::Function
                    Properties: {CodeUri: ., Runtime: nodejs22.x, Environment: {Variables: {TABLE: !Ref Db}}}
                """)
        }
        | node("new DynamoDBClient({region: 'eu-west-1'})", "@aws-sdk/client-dynamodb"),
        {"db.retries": {"attempts": 3, "backoff": "exponential", "jitter": "full"}, "db.timeout": "none"},
    ),
    "a caller that repeats only a read": (
        compose() | feign() | caller("@Retryable", "list"),
        {"stock.retries.attempts": 3, "stock.access": None},
    ),
    "a caller that repeats only after a lost lock": (
        compose() | feign() | caller("@Retryable(OptimisticLockException.class)", "hold"),
        {"stock.retries": None},
    ),
    "two libraries that each retry requests of their own": (
        compose(**STOCK) | node("axiosRetry(c, {retries: 1}); got(process.env.STOCK_URL)", "axios-retry", "got"),
        {"stock.retries.attempts": 2, "stock.retries.layers": None},
    ),
    "a handler for all clients, in a project that is referred to": (
        {"compose.yaml": compose(**STOCK)["compose.yaml"].replace("build: .", "build: web")}
        | {
            "web/Dockerfile": 'FROM scratch\nCMD ["dotnet", "Web.dll"]\n',
            "web/Web.csproj": '<Project><ProjectReference Include="..\\shared\\Shared.csproj" /></Project>',
            "web/Program.cs": 's.AddHttpClient<Stock>(c => c.BaseAddress = new(conf["STOCK_URL"]));',
            "web/Stock.cs": "class Stock { void Hold() => http.PostAsync(path, body); }",
            "shared/Shared.csproj": "<Project />",
            "shared/All.cs": "s.ConfigureHttpClientDefaults(http => { http.AddStandardResilienceHandler(); });",
        },
        {"stock.retries.attempts": 4, "stock.access": "write"},
    ),
    "settings of pydantic, from a variable with a prefix": (
        compose(APP_POOL="12")
        | python("uvicorn app", "sqlalchemy", "psycopg")
        | {
            "shop/config.py": SETTINGS % 'model_config = SettingsConfigDict(env_prefix="app_")'
            + "settings = Settings()"
        }
        | {"shop/db.py": ENGINE % ("from .config import settings", "settings.pool")},
        {"db.pool.size": 12},
    ),
    "settings of pydantic, by a function": (
        compose()
        | python("uvicorn app", "sqlalchemy", "psycopg")
        | {"shop/config.py": SETTINGS % "debug: bool" + "def get_settings():\n    return Settings()\n"}
        | {"shop/db.py": ENGINE % ("from shop.config import get_settings\nmine = get_settings()", "mine.pool")},
        {"db.pool.size": 7},
    ),
    "the options of Flask-SQLAlchemy, from a class": (
        compose()
        | python("gunicorn app", "flask-sqlalchemy", "psycopg2")
        | {"shop/config.py": "import os\nclass Config:\n    POOL = int(os.getenv('POOL', 40))\n"}
        | {"shop/db.py": "from shop import config\ndb = SQLAlchemy(engine_options={'pool_size': config.Config.POOL})"},
        {"db.pool.size": 50},
    ),
    "Apache HttpClient 4 repeats three times, at once": (
        compose(**STOCK) | spring("httpclient:4.5.14") | {"src/main/java/C.java": APACHE % ""},
        {"stock.retries": {"attempts": 4, "on": ["reset"], "backoff": "none"}, "stock.connections": None},
    ),
    "Apache HttpClient 5 repeats once": (
        compose(**STOCK) | spring("httpclient5:5.3") | {"src/main/java/C.java": APACHE % ""},
        {"stock.retries.attempts": 2, "stock.retries.base": "1s", "stock.connections.idle_timeout": "3m"},
    ),
    "Apache HttpClient without its retries": (
        compose(**STOCK) | spring("httpclient5:5.3") | {"src/main/java/C.java": APACHE % ".disableAutomaticRetries()"},
        {"stock.retries": None},
    ),
    "the constructor of redis-py retries": (
        redis_py("7.1.0", "redis.Redis(host='cache')"),
        {"cache.retries.attempts": 4, "cache.retries.base": "1s", "cache.pool": None},
    ),
    "redis-py 8": (
        redis_py("8.0.1", "redis.Redis(host='cache')"),
        {"cache.retries.attempts": 11, "cache.retries.max": "1s", "cache.pool.size": 100},
    ),
    "redis-py 5 does not retry": (redis_py("5.2.1", "redis.Redis(host='cache')"), {"cache.retries": None}),
    "redis-py from an address does not retry": (
        redis_py("7.1.0", "redis.Redis.from_url('redis://cache')"),
        {"cache.retries": None},
    ),
    "a lasting client of HTTPX has a pool": (
        compose(**STOCK) | python("uvicorn app", "httpx") | {"app.py": f"import httpx, os\nclient = {CLIENT}"},
        {"stock.pool.size": 100, "stock.connections.idle_timeout": "5s"},
    ),
    "a client of HTTPX for each request has none": (
        compose(**STOCK) | python("uvicorn app", "httpx") | {"app.py": f"import httpx, os\nwith {CLIENT}: pass"},
        {"stock.pool": None, "stock.timeout": "5s"},
    ),
    "Net::HTTP repeats once": (
        compose(**STOCK) | rails("puma") | {"lib/stock.rb": "Net::HTTP.get(URI(ENV['STOCK_URL']))"},
        {"stock.retries": {"attempts": 2, "on": ["reset", "timeout"]}},
    ),
    "an exporter in the image of the application runs none of its code": (
        compose("command: bundle exec prometheus_exporter", **STOCK)
        | rails("puma")
        | {"lib/stock.rb": "Faraday.new(ENV['STOCK_URL']) do |f|\n  f.request :retry, max: 3\nend\n"},
        {"stock.retries": None},
    ),
    "Faraday does not": (
        compose(**STOCK) | rails("puma") | {"lib/stock.rb": "Faraday.new(ENV['STOCK_URL'])"},
        {"stock.retries": None},
    ),
    "the retries of undici": (
        compose(**STOCK)
        | node(
            "require('undici')\nnew RetryAgent(agent, {methods: ['POST']}).request({origin: process.env.STOCK_URL})",
            "undici",
        ),
        {"stock.retries.attempts": 6, "stock.access": "write", "stock.connections.idle_timeout": "4s"},
    ),
    "nginx keeps the connections of its clients": (
        proxy("nginx:1.26", "/etc/nginx/conf.d/a.conf", "server { location / { proxy_pass http://stock; } }"),
        {"idle_timeout": "75s"},
    ),
    "HAProxy repeats three times what it is told to repeat": (
        proxy("haproxy:2.8", "/etc/haproxy.cfg", "backend b\n  retry-on all-retryable-errors\n  server s stock:80\n"),
        {"stock.retries.attempts": 4, "stock.access": "write"},
    ),
    "each child of PHP-FPM has a connection": (
        compose() | image('["php-fpm"]', "php:8.2-fpm") | {"composer.json": "{}"},
        {"db.pool": "none", "capacity.concurrency": 5},
    ),
    "a pool of Django, by cfenv, from a folder of manifests": (
        {
            "manifests/manifest.yml": "applications: [{name: web, command: gunicorn -w 3 shop.wsgi, instances: 2, "
            "services: [postgres], env: {DJANGO_SETTINGS_MODULE: shop.settings, POOL: 8}}]",
            "requirements.txt": "django\npsycopg\ngunicorn",
            "shop/settings.py": "import dj_database_url\nfrom .env import env\nown = dj_database_url.config()\n"
            "own.setdefault('OPTIONS', {})\nown['OPTIONS']['pool'] = {'max_size': int(env.get_credential('POOL', 4))}\n"
            "DATABASES = {'default': own}",
        },
        {"processes": 3, "postgres.pool.size": 8},
    ),
    "a client does not take the address of another": (
        compose(**STOCK)
        | image('["dotnet", "web.dll"]')
        | {
            "web.csproj": '<Project Sdk="Microsoft.NET.Sdk.Web"/>',
            "Program.cs": 's.AddHttpClient<Stock>(c => c.BaseAddress = own["STOCK_URL"]);\n'
            "s.AddHttpClient<Bank>(c => c.BaseAddress = bank).AddStandardResilienceHandler();",
            "Bank.cs": "class Bank { void Pay() { client.PostAsync(path); } }",
        },
        {"stock.retries": None},
    ),
    "Traefik by labels": (
        traefik(
            {"routers.s.middlewares": "zip, again@docker", "middlewares.again.retry.attempts": "4"},
            "--serversTransport.forwardingTimeouts.responseHeaderTimeout=20s",
        ),
        {"stock.retries": {"attempts": 4, "on": ["connect"]}, "stock.timeout": "20s"}
        | {"stock.connections.idle_timeout": "90s"},
    ),
    "Traefik with a middleware that no router uses, and no idle connections": (
        traefik({"middlewares.again.retry.attempts": "4"}, "--serverstransport.maxidleconnsperhost=-1"),
        {"stock.retries": None, "stock.connections": None},
    ),
    "Traefik by a file": (
        {
            name.replace("proxy.conf", "routes.toml"): text.replace("proxy.conf", "routes.toml")
            for name, text in proxy(
                "traefik:v3",
                "/etc/traefik/routes.toml",
                """
                [http.services.s.loadBalancer]
                serversTransport = "short"
                servers = [{url = "http://stock:80"}]
                [http.serversTransports.short.forwardingTimeouts]
                idleConnTimeout = "3s"
                """,
            ).items()
        },
        {"stock.connections.idle_timeout": "3s"},
    ),
    "a service config of gRPC in a file": (
        compose(STOCK="stock:50051")
        | go("", "google.golang.org/grpc")
        | {"service_config.json": METHODS % ('{"service": "shop.v1.StockService"}', 9)},
        {"stock.retries.attempts": 5, "stock.retries.on": ["reset"], "stock.timeout": "2s"},
    ),
    "a service config of gRPC for all services, in a string": (
        compose(STOCK="stock:50051")
        | node(f"new Stock(process.env.STOCK, {json.dumps(METHODS % ('{}', 3))})", "@grpc/grpc-js"),
        {"stock.retries.attempts": 3},
    ),
    "a worker of RQ": (
        compose() | python("python manage.py rqworker default", "django-rq"),
        {"capacity.concurrency": 1, "timeout": "3m"},
    ),
    "jobs of BullMQ beside requests": (
        compose() | node("new Worker('mail', send, {concurrency: 4})", "bullmq"),
        {"capacity.concurrency": None},
    ),
    "the root of Java, which needs no Dockerfile": (
        pod({}) | {"build.gradle": 'implementation "a:spring-boot-starter-web"'},
        {"capacity.concurrency": 200},
    ),
    "the folder that Jib builds": (
        pod({"image": "shop/front:1"})
        | {"booking/build.gradle": 'jib.to.image = "shop/front"\nimplementation "a:spring-boot-starter-web"'},
        {"capacity.concurrency": 200},
    ),
    "a chart that is elsewhere starts the image as it is": (
        {
            "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n"
            "dependencies: [{name: web, version: 1.0.0, repository: 'https://charts.example.com'}]\n",
            "chart/values.yaml": "web: {replicaCount: 2, image: {repository: shop/web}, env: {WEB_CONCURRENCY: '3'}}\n",
        }
        | python("uvicorn app", "uvicorn"),
        {"processes": 3, "idle_timeout": "5s"},
    ),
}


def figure(data: dict, route: str):
    """Of the service `web`; a route that starts with the name of a target is one of the call to it."""
    held = next(service for name, service in data["services"].items() if name.lower() == "web")
    steps = route.split(".")
    if steps[0] in ("db", "stock", "cache", "postgres"):
        to = steps.pop(0)
        held = next((call for call in held.get("calls", []) if call["to"].lower() == to), {})
    for step in steps:
        held = held.get(step) if isinstance(held, dict) else None
    return held


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", CASES)
def test_figures(name, searched):
    files, expected = CASES[name]
    imported = searched(files)
    assert {route: figure(imported.finished.data, route) for route in expected} == expected
    assert "hunter2" not in imported.text() + str([str(remark) for remark in imported.remarks])


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("edit", EDITS)
@pytest.mark.parametrize("name", CASES)
def test_comments_and_newer_syntax_change_no_figure(name, edit, searched):
    files, expected = CASES[name]
    words = ("max", "pool_size", "workers", "timeout", "retries", "SetMaxOpenConns", "@Retryable", "http://other")
    imported = searched({path: edit(path, text, words) for path, text in files.items()})
    assert {route: figure(imported.finished.data, route) for route in expected} == expected


def checked(searched, files):
    searched(files)
    request = Request(paths=(".",), today=datetime.date(2026, 11, 15))
    return check_from([SourceRequest("auto", (".",))], request, objective="99.9%")[0]


def found(report, code):
    return [(one.file, one.place.line, one.severity.name) for one in report.findings if one.code == code]


def test_a_default_names_its_library_its_file_and_its_key(searched):
    report = checked(searched, compose("deploy: {replicas: 12}") | spring())
    (finding,) = (one for one in report.findings if one.code in ("LAW022", "LIM002"))
    assert finding.severity.name == "WARNING"
    assert ("services.web.calls[db].pool.size", "default of HikariCP, by build.gradle.kts:3") in finding.origins
    assert "spring.datasource.hikari.maximum-pool-size" in finding.remedy


@pytest.mark.parametrize(
    ("annotation", "size"), [("", None), ('@ConfigurationProperties("spring.datasource.hikari")', 40)]
)
def test_a_pool_that_the_code_builds_has_no_size_from_the_properties(searched, annotation, size):
    source = f"class Store {{ @Bean {annotation} DataSource own() {{ return DataSourceBuilder.create().build(); }} }}"
    files = spring(application="spring.datasource.hikari.maximum-pool-size: 40") | {"src/main/java/Store.java": source}
    [call] = searched(compose() | files).finished.data["services"]["web"]["calls"]
    assert call.get("pool", {}).get("size") == size


def test_a_whole_secret_makes_the_default_of_a_placeholder_an_assumption(searched):
    text = searched(pod(SECRET) | python("uvicorn app --workers ${N:-4}", "uvicorn")).text()
    assert "processes: 4" in text
    assert "default of N (a Secret may set it)" in text


def test_a_finding_stands_at_the_line_of_its_figure(searched):
    files = {"config/database.yml": "production:\n  adapter: postgresql\n  pool: 4\n"}
    report = checked(searched, compose() | rails("sidekiq -c 9") | files)
    assert found(report, "LIM013") == [("config/database.yml", 3, "WARNING")]


def test_a_retried_write_is_shown_where_the_retry_stands(searched):
    report = checked(searched, CASES["HAProxy repeats writes after a timeout"][0])
    assert found(report, "PRM070") == [("proxy.conf", 3, "WARNING")]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("source", "variables", "name"),
    [
        ("Faraday.new('https://me:hunter2@pay.bank.com/v1')", {}, "pay.bank.com"),
        ("Faraday.new(ENV['BANK_URL'])", {"BANK_URL": "https://pay.bank.com"}, "pay.bank.com"),
        ("Faraday.new(ENV['BANK_API_URL'])", {"BANK_API_URL": "${SECRET}"}, "bank-api"),
        ("Faraday.new(Settings.bank)", {}, "bank-client"),
    ],
)
@pytest.mark.parametrize("methods", ["get, :post", "get"])
def test_a_retried_write_to_what_no_file_deploys(source, variables, name, methods, searched):
    client = f"{source} do |f|\n  f.request :retry, max: 2, methods: [:{methods}]\nend.post(path)\n"
    files = compose(**variables) | rails("puma") | {"lib/bank_client.rb": client}
    files["compose.yaml"] = files["compose.yaml"].replace("$$", "$").partition("  stock:")[0]
    is_write = "post" in methods
    assert list(searched(files).finished.data.get("externals", ())) == [name] * is_write
    assert found(checked(searched, files), "PRM070") == [("lib/bank_client.rb", 2, "WARNING")] * is_write


def with_broker(files: dict[str, str], image: str) -> dict[str, str]:
    return files | {
        "compose.yaml": files["compose.yaml"].replace("    ports: ['80:80']\n", "") + f"  queue: {{image: '{image}'}}\n"
    }


SIDEKIQ = with_broker(compose(REDIS_URL="redis://queue") | rails("sidekiq"), "redis:7")
BULLMQ = {"compose.yaml": "services: {worker: {build: .}}"}
WORKER = "new Worker('mail', send)\n"
LISTENER = with_broker(
    compose("deploy: {replicas: 2}", SPRING_KAFKA_BOOTSTRAP_SERVERS="queue:9092"), "apache/kafka:3.7.0"
)
LISTENER |= spring("spring-kafka", application="spring.kafka.listener.concurrency: 3")
LISTENER["src/main/java/Mail.java"] = '@KafkaListener(topics = "orders") void on(Order order) {}'
BOOT = {
    "build.gradle.kts": 'plugins { id("org.springframework.boot") version "3.3.1" }\n' + LISTENER["build.gradle.kts"]
}
OPTIONS = "new Queue('mail', {defaultJobOptions: {attempts: 5, backoff: {type: '%s', delay: 2000}}})"


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (SIDEKIQ, {"max_deliveries": 26, "retry_delay": "331791s"}),  # 25 retries; 24 ** 4 + 15
        (SIDEKIQ | {"config/sidekiq.yml": ":max_retries: 3"}, {"max_deliveries": 4, "retry_delay": None}),
        (SIDEKIQ | {"app/jobs/mail.rb": "sidekiq_options retry: 2"}, {"max_deliveries": None}),
        (BULLMQ | node(WORKER + "new Queue('mail')", "bullmq"), {"max_deliveries": 2}),
        (BULLMQ | node(WORKER, "bullmq"), {"max_deliveries": None}),
        (
            {"compose.yaml": "services: {worker: {build: worker}}", "api/app.js": OPTIONS % "fixed"}
            | {f"worker/{name}": text for name, text in node(WORKER + "new Queue('mail')", "bullmq").items()},
            {"max_deliveries": None},
        ),
        (BULLMQ | node(WORKER + OPTIONS % "fixed", "bullmq"), {"max_deliveries": 5, "retry_delay": "2s"}),
        (BULLMQ | node(WORKER + OPTIONS % "exponential", "bullmq"), {"max_deliveries": 5, "retry_delay": None}),
        (BULLMQ | node(WORKER + "queue.add('x', {}, {attempts: 9})", "bullmq"), {"max_deliveries": None}),
        (LISTENER | BOOT, {"max_deliveries": 10, "instances": 6, "commit": "after-work"}),
        (LISTENER, {"max_deliveries": None, "instances": 6}),
        (LISTENER | BOOT | {"src/main/java/E.java": "new DefaultErrorHandler(own)"}, {"max_deliveries": None}),
    ],
)
def test_deliveries(files, expected, searched):
    services = searched(files).finished.data["services"]
    (consume,) = services["worker" if "worker" in services else "web"].get("consumes", [{}])
    assert {field: consume.get(field) for field in expected} == expected


def test_deliveries_that_a_job_may_change_are_offered(searched):
    imported = searched(SIDEKIQ | {"app/jobs/mail.rb": "sidekiq_options retry: 2"})
    assert "26 attempts" in imported.offers["services.web.consumes[sidekiq-queues/web].dead_letter"]
    assert not any("Sidekiq" in remark.message for remark in imported.remarks)


def test_of_the_defaults_of_sidekiq_only_its_time_to_stop_is_a_warning(searched):
    own = [one for one in checked(searched, SIDEKIQ).findings if "Sidekiq's default" in one.full_message]
    assert {one.code for one in own if one.severity.name != "INFO"} == {"OPS096"}  # 25s, and Compose gives 10s


def test_drivers_without_a_timeout_are_one_information(searched):
    files = compose() | spring()
    files["compose.yaml"] += f"  other: {{build: ., ports: ['81:80'], environment: {{DATABASE_URL: '{DB}'}}}}\n"
    (finding,) = (one for one in checked(searched, files).findings if one.code == "PRM092")
    assert finding.severity.name == "INFO"
    assert "pgJDBC's default" in finding.full_message
    assert any(
        "'other' may wait" in related.message or "'web' may wait" in related.message for related in finding.related
    )


@pytest.mark.parametrize(("command", "pool"), [(["bin/rails", "purge"], 5), (["psql", "-c", "vacuum"], None)])
def test_a_job_has_the_pool_of_its_application(command, pool, searched):
    container = {"env": [{"name": "DATABASE_URL", "valueFrom": {"secretKeyRef": {"name": "db", "key": "url"}}}]}
    own = {"name": "purge", "image": "registry.example.com/web:1", "command": command, **container}
    spec = {"schedule": "0 1 * * *", "jobTemplate": {"spec": {"template": {"spec": {"containers": [own]}}}}}
    job = f"apiVersion: batch/v1\nkind: CronJob\nmetadata: {{name: purge}}\nspec: {json.dumps(spec)}\n"
    files = pod(container, more=job) | rails("puma") | {"config/database.yml": "production: {adapter: postgresql}\n"}
    calls = searched(files).finished.data["jobs"]["purge"].get("calls", [])
    assert [(call["to"], call["pool"]["size"]) for call in calls] == [("database", pool)] * bool(pool)


def test_a_scheduled_task_of_ecs_has_the_pool_of_its_application(searched):
    container = '[{name = "purge", image = "shop/web:1", secrets = [{name = "DATABASE_URL", valueFrom = "db"}]}]'
    text = f"""
        resource "aws_ecs_task_definition" "purge" {{
          container_definitions = jsonencode({container})
        }}
        resource "aws_cloudwatch_event_rule" "purge" {{
          schedule_expression = "rate(1 hour)"
        }}
        resource "aws_cloudwatch_event_target" "purge" {{
          rule = aws_cloudwatch_event_rule.purge.name
          ecs_target {{
            task_definition_arn = aws_ecs_task_definition.purge.arn
          }}
        }}
    """
    files = {"main.tf": f'provider "aws" {{}}\n{text}'} | spring()
    (job,) = searched(files).finished.data["jobs"].values()
    assert [(call["to"], call["pool"]["size"]) for call in job["calls"]] == [("database", 10)]


def test_the_default_retries_of_an_sdk_are_information(searched):
    files = dict(CASES["the defaults of an SDK"][0])
    policy = "Policies: [{DynamoDBWritePolicy: {TableName: !Ref Db}}]"
    files["template.yaml"] = files["template.yaml"].replace("Runtime", f"{policy}, Runtime")
    assert [severity for *_, severity in found(checked(searched, files), "PRM070")] == ["INFO"]


def test_the_retries_of_a_mesh_become_a_layer(searched):
    route = "{route: [{destination: {host: stock}}], retries: {attempts: 2, retryOn: 5xx}}"
    mesh = "apiVersion: networking.istio.io/v1\nkind: VirtualService\nmetadata: {name: stock}\n"
    stock = pod({"image": "nginx:1"}, more=ingress("web", "nginx", {}))["deploy/web.yaml"].replace("web", "stock")
    variables = {"env": [{"name": "STOCK_URL", "value": "http://stock"}]}
    files = pod(variables, more=f"{mesh}spec: {{hosts: [stock], http: [{route}]}}\n") | {"deploy/stock.yaml": stock}
    data = searched(files | node("axiosRetry(c, {retries: 1}); process.env.STOCK_URL", "axios-retry")).finished.data
    assert figure(data, "stock.retries.attempts") == 2
    assert figure(data, "stock.retries.layers") == [{"attempts": 3, "on": ["connect", "timeout", "5xx", "reset"]}]


def test_the_jobs_of_bullmq_wait_in_redis(searched):
    files = compose(REDIS_URL="redis://jobs") | node("new Worker('mail', send)", "bullmq")
    files["compose.yaml"] += (
        "  jobs: {image: 'redis:7', command: redis-server --maxmemory 1gb --maxmemory-policy allkeys-lru}\n"
    )
    assert found(checked(searched, files), "LIM130")


@pytest.mark.parametrize(("annotation", "races"), [("proxy-body-size", 1), ("connection-proxy-header", 0)])
def test_ingress_nginx_under_another_name_keeps_connections(annotation, races, searched):
    files = pod({}, more=ingress("web", "public", {f"nginx.ingress.kubernetes.io/{annotation}": "close"}))
    assert len(found(checked(searched, files | python("uvicorn app", "uvicorn")), "LAW026")) == races


@pytest.mark.parametrize(("option", "races"), [("--set image.repository=$IMAGE", 1), ("--wait", 0)])
def test_a_new_chart_whose_image_a_pipeline_sets(option, races, searched):
    entry = ingress("web", "public", {"nginx.ingress.kubernetes.io/proxy-body-size": "1m"})
    head, _, tail = entry.partition("kind: Ingress")
    entry = head + "kind: Ingress" + tail.replace("name: web", "namespace: shop, name: web", 1)
    assert "namespace: shop" in entry
    files = {
        "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 0.1.0\n",
        "chart/values.yaml": "image: {repository: nginx}\n",
        "chart/templates/web.yaml": pod({"image": "{{ .Values.image.repository }}:1.16.0"}, more=entry)[
            "deploy/web.yaml"
        ],
        "deploy.sh": f"helm upgrade web chart {option}",
    }
    assert len(found(checked(searched, files | python("uvicorn app", "uvicorn")), "LAW026")) == races


@pytest.mark.parametrize(
    ("version", "service", "tries"), [("2.25.1", "s3", 4), ("2.25.1", "dynamodb", 9), ("2.44.0", "dynamodb", None)]
)
def test_the_tries_of_the_aws_sdk_for_java(version, service, tries, searched):
    kind, policy = {"s3": ("S3::Bucket", "S3Crud"), "dynamodb": ("DynamoDB::Table", "DynamoDBCrud")}[service]
    template = f"""
        Transform: AWS::Serverless-2016-10-31
        Resources:
          Store: {{Type: "AWS::{kind}"}}
          Work:
            Type: AWS::Serverless::Function
            Properties:
              CodeUri: .
              Runtime: java21
              Environment: {{Variables: {{STORE: !Ref Store}}}}
              Policies: [{policy}Policy: {{{"Bucket" if service == "s3" else "Table"}Name: !Ref Store}}]
    """
    files = {
        "template.yaml": dedent(template),
        "build.gradle": f'implementation "software.amazon.awssdk:{service}:{version}"',
    }
    files["src/main/java/Work.java"] = f"import software.amazon.awssdk.services.{service}.*;"
    ((call,),) = (own["calls"] for own in searched(files).finished.data["services"].values())
    assert call.get("retries", {}).get("attempts") == tries


def test_a_default_that_is_no_fact_is_offered(searched):
    imported = searched(CASES["a data source that is built in code has no default"][0])
    assert "defaults to 10" in imported.offers["services.web.calls[db].pool.size"]
    assert any("Db.java may override it" in remark.message for remark in imported.remarks)


def test_the_limit_of_a_store_in_its_mounted_file_counts(searched):
    files = (
        compose("deploy: {replicas: 12}")
        | spring()
        | {"pg.conf": "max_connections = 50\nmax_connections = 400  # big\n"}
    )
    files["compose.yaml"] = files["compose.yaml"].replace("16'}", "16', volumes: ['./pg.conf:/etc/postgresql.conf']}")
    report = checked(searched, files)
    assert found(report, "LAW022") + found(report, "LIM002") == []


def ingress(name: str, kind: str, annotations: dict[str, str]) -> str:
    service = f"apiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {{selector: {{app: {name}}}}}\n---\n"
    head = f"apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {{name: {name}, annotations: {annotations}}}\n"
    return f"{service}{head}spec: {{ingressClassName: {kind}, defaultBackend: {{service: {{name: {name}}}}}}}\n"


def test_the_idle_timeout_of_one_ingress_is_not_that_of_another(searched):
    longer = {"alb.ingress.kubernetes.io/load-balancer-attributes": "a=b, idle_timeout.timeout_seconds=120"}
    other = pod({"image": "IMAGE"}, more=ingress("web", "alb", longer))["deploy/web.yaml"].replace("web", "other")
    other = other.replace("IMAGE", "registry.example.com/web:1")
    files = pod({}, more=ingress("web", "alb", {})) | {"deploy/other.yaml": other}
    report = checked(searched, files | python("uvicorn app --timeout-keep-alive 75", "uvicorn"))
    assert [one.path for one in report.findings if one.code == "LAW026"] == ["services.other.idle_timeout"]


@pytest.mark.parametrize(
    ("kind", "annotations", "races"),
    [("gce", {}, 1), ("public", {"alb.ingress.kubernetes.io/scheme": "internal"}, 1), ("public", {}, 0)],
)
def test_balancers_that_keep_connections(kind, annotations, races, searched):
    files = pod({}, more=ingress("web", kind, annotations)) | python("uvicorn app", "uvicorn")
    assert len(found(checked(searched, files), "LAW026")) == races


def test_an_ingress_states_how_long_it_waits(searched):
    files = pod({}, more=ingress("web", "nginx", {"nginx.ingress.kubernetes.io/proxy-read-timeout": "10"}))
    assert searched(files).finished.data["clients"]["outside"]["calls"][0]["timeout"] == "10s"


def test_a_connection_string_whose_name_ends_like_a_name(searched):
    files = pod({"env": [{"name": "ConnectionStrings__Database", "value": "Host=db;Database=shop"}]})
    store = pod({"image": "postgres:16"}, more=ingress("web", "x", {}))["deploy/web.yaml"].replace("web", "db")
    calls = searched(files | {"deploy/db.yaml": store}).finished.data["services"]["web"]["calls"]
    assert [call["to"] for call in calls] == ["db"]


def test_a_broker_that_only_the_source_names(searched):
    files = python("celery -A app worker --time-limit 7200", "celery")
    files["compose.yaml"] = "services: {worker: {build: .}, jobs: {image: 'redis:7'}}"
    files["app.py"] = "app = Celery(broker='redis://jobs')\napp.conf.task_acks_late = True"
    assert len(found(checked(searched, files), "PRM074")) == 1


def test_a_topic_that_a_variable_names(searched):
    files = with_broker(compose(KAFKA_BROKERS="queue:9092", TOPIC="orders"), "apache/kafka:3.7.0")
    source = 'kafka.NewReader(kafka.ReaderConfig{GroupID: "a", Topic: os.Getenv("TOPIC")}).ReadMessage(ctx)'
    (consume,) = searched(files | go(source, "github.com/segmentio/kafka-go")).finished.data["services"]["web"][
        "consumes"
    ]
    assert (consume["commit"], "orders" in str(consume)) == ("before-work", True)


def test_an_ingress_that_repeats_writes(searched):
    repeats = {"nginx.ingress.kubernetes.io/proxy-next-upstream": "error timeout non_idempotent"}
    assert len(found(checked(searched, pod({}, more=ingress("web", "nginx", repeats))), "LAW160")) == 1


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("folder", "said"), [("src/booking", "processes: 4"), ("src/typo", "is not a folder")])
def test_the_configuration_names_the_folder(folder, said, searched):
    files = {f"src/booking/{name}": text for name, text in python("uvicorn app --workers 4", "uvicorn").items()}
    searched(pod({}) | files | {"archlint.toml": f'applications = {{web = "{folder}"}}\n'})
    done = subprocess.run([sys.executable, "-m", "archlint", "import", "auto", "."], capture_output=True, check=False)
    assert said in (done.stdout + done.stderr).decode()


def test_a_link_out_of_the_repository_is_not_read(searched, tmp_path, tmp_path_factory):
    outside = tmp_path_factory.mktemp("outside") / "conf.py"
    outside.write_text("workers = 77\n")
    Path(tmp_path, "gunicorn.conf.py").symlink_to(outside)
    assert figure(searched(compose() | python("gunicorn app", "gunicorn")).finished.data, "processes") is None


BREAKABLE = (
    "a script that",
    "the file of Puma",
    "a gateway",
    "Django",
    "Caddy",
    "four h",
    "Traefik by a",
    "a service c",
)
BROKEN = (
    "",
    "\x00",
    "((((" * 3000,
    "${" * 3000,
    "{\n" * 3000,
    "if x; then\n" * 500,
    "x = 9**9**9\n",
    "fi\nend\n}\n;;\n",
)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("text", BROKEN, ids=range(len(BROKEN)))
@pytest.mark.parametrize(
    "name",
    [name for name in CASES if name.startswith(BREAKABLE)],
)
def test_broken_files_of_an_application_cost_only_their_figures(name, text, searched):
    files = CASES[name][0]
    kept = ("compose.yaml", "Dockerfile", "requirements.txt", "Gemfile.lock", "build.gradle.kts")
    imported = searched({path: own if path in kept else f"{own[:20]}\n{text}" for path, own in files.items()})
    assert "web" in imported.finished.data["services"]
