"""A TwiML application with a bot, instrumented with the OpenTelemetry SDK. The argument is its port."""
import sys

from aiohttp import web
from opentelemetry import propagate, trace

from provider import PROVIDER

tracer = PROVIDER.get_tracer("application")


@web.middleware
async def traced(request, handler):
    with tracer.start_as_current_span(request.path, propagate.extract(request.headers), trace.SpanKind.SERVER):
        return await handler(request)


async def route(_):
    return web.json_response({})


async def voice(request):
    return web.Response(text=f'<Response><Connect><Stream url="ws://{request.host}/bot"/></Connect></Response>')


async def bot(request):
    socket = web.WebSocketResponse()
    await socket.prepare(request)
    async for _ in socket:
        pass
    return socket


async def status(_):
    return web.Response()


application = web.Application(middlewares=[traced])
application.add_routes([web.post("/route", route), web.post("/voice", voice), web.get("/bot", bot), web.post("/status", status)])
web.run_app(application, host="127.0.0.1", port=int(sys.argv[1]))
